/** Encrypts and decrypts the {@code {cipher}} values of documents, with keys from a file. */
@NullMarked
package io.fairlead.server.service.secrets;

import org.jspecify.annotations.NullMarked;

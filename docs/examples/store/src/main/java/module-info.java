module com.example.store {
    requires io.fairlead.store;
    requires jdk.httpserver;
}

#!/usr/bin/env python3
"""Checks a release's files against Maven Central's requirements, except for signatures, and checks its SBOMs.

The arguments are the directory that the release was deployed to, and the distribution.
"""

import hashlib
import json
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree
from zipfile import ZipFile

OWN_FIELDS = ("name", "description")
INHERITED_FIELDS = (
    "url",
    "licenses/license/name",
    "licenses/license/url",
    "developers/developer/name",
    "scm/connection",
    "scm/developerConnection",
    "scm/url",
)
SHADED = ("fairlead-store", "fairlead-embedded")
NAMESPACES = {"": "http://maven.apache.org/POM/4.0.0"}


def text(element: ElementTree.Element, path: str) -> str:
    return element.findtext(path, "", NAMESPACES).strip()


def jar_of(pom: Path, classifier: str = "") -> Path:
    return pom.with_name(pom.stem + (classifier and "-" + classifier) + ".jar")


def check_pom(pom: Path, poms: dict[str, Path]) -> Iterator[str]:
    lineage = [ElementTree.parse(pom).getroot()]
    while parent := text(lineage[-1], "parent/artifactId"):
        if parent not in poms:
            yield f"its parent {parent} is not deployed"
            return
        lineage.append(ElementTree.parse(poms[parent]).getroot())
    for field in OWN_FIELDS + INHERITED_FIELDS:
        if not any(text(each, field) for each in (lineage[:1] if field in OWN_FIELDS else lineage)):
            yield f"its POM has no {field}"
    # This includes the entries of the BOM, so that no artifact can be missing.
    for dependency in lineage[0].iterfind(".//dependency", NAMESPACES):
        name, classifier = text(dependency, "artifactId"), text(dependency, "classifier")
        is_needed = text(dependency, "groupId") == "io.fairlead" and text(dependency, "scope") != "test"
        if is_needed and (name not in poms or (classifier and not jar_of(poms[name], classifier).exists())):
            yield f"it names {name} {classifier}, which is not deployed"
    if text(lineage[0], "packaging") != "pom":
        for classifier, content in (("", r"\.class"), ("sources", r"\.java"), ("javadoc", r"/[A-Z]\w+\.html")):
            jar = jar_of(pom, classifier)
            if not jar.exists() or not any(re.search(f"io/fairlead.*{content}$", n) for n in ZipFile(jar).namelist()):
                yield f"{jar.name} is missing or empty"


def check_files(directory: Path) -> Iterator[str]:
    for file in directory.iterdir():
        if file.suffix in (".jar", ".pom", ".json"):
            for algorithm in ("md5", "sha1"):
                stored = file.with_name(f"{file.name}.{algorithm}")
                if not stored.exists() or stored.read_text() != hashlib.new(algorithm, file.read_bytes()).hexdigest():
                    yield f"{stored.name} is missing or wrong"
        is_library = file.suffix == ".jar" and not file.stem.endswith(("-sources", "-javadoc", "-tests"))
        if is_library and "META-INF/LICENSE" not in ZipFile(file).namelist():
            yield f"{file.name} has no license file"


def check_sbom(sbom: bytes, contents: list[str]) -> Iterator[str]:
    """Each of the contents is NAME-VERSION, with an optional classifier."""
    bom = json.loads(sbom)
    listed = tuple(f"{each['name']}-{each['version']}-" for each in [bom["metadata"]["component"], *bom["components"]])
    if not any(library.startswith("netty-") for library in contents):
        yield "scanners cannot recognize its copy of Netty"
    yield from (f"its SBOM lacks {library}" for library in contents if not f"{library}-".startswith(listed))


def check_shaded_jar(name: str, jar: ZipFile) -> Iterator[str]:
    sbom = f"META-INF/sbom/{name}.cdx.json"
    if sbom not in jar.namelist():
        yield f"its jar has no {sbom}"
        return
    contents = []
    for entry in jar.namelist():
        # JCTools is a part of Netty's own jar.
        if entry.endswith("/pom.properties") and "/org.jctools/" not in entry:
            properties = dict(re.findall(r"^(\w+)=(\S+)", jar.read(entry).decode(), re.MULTILINE))
            contents.append(f"{properties['artifactId']}-{properties['version']}")
    yield from check_sbom(jar.read(sbom), contents)


def main(repository: Path, distribution: Path) -> bool:
    poms = {pom.parents[1].name: pom for pom in sorted(repository.glob("io/fairlead/*/*/*.pom"))}
    if "fairlead-bom" not in poms:
        sys.exit(f"{repository} has no release")
    problems = {name: [*check_pom(pom, poms), *check_files(pom.parent)] for name, pom in poms.items()}
    for name in SHADED:
        if name in poms and jar_of(poms[name]).exists():
            problems[name] += check_shaded_jar(name, ZipFile(jar_of(poms[name])))
    libraries = [jar.stem for jar in distribution.glob("lib/*.jar")]
    problems["distribution"] = list(check_sbom((distribution / "sbom.cdx.json").read_bytes(), libraries))
    for name, found in problems.items():
        for problem in found:
            print(f"FAILED {name}: {problem}")
    print(f"SUMMARY checked {len(poms)} artifacts and the distribution")
    return not any(problems.values())


if __name__ == "__main__":
    sys.exit(0 if main(Path(sys.argv[1]), Path(sys.argv[2])) else 1)

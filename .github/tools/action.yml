# GitHub's images have older versions of these tools. test/docs/workflow.test.ts holds each version
# against the one that the project requires.
name: Tools of the tests
description: Set up Go, Python with pytest, Rust, GCC with GoogleTest, and Maven on Linux.

runs:
  using: composite
  steps:
    - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
      with:
        go-version: "1.27"
        cache-dependency-path: "**/go.sum"
    - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0 # v7.1.0
      with:
        python-version: "3.15"
    - name: Install pytest
      shell: bash
      run: python3 -m pip install pytest==9.2.0
    - name: Install Rust
      shell: bash
      run: rustup toolchain install 1.100 --profile minimal && rustup default 1.100
    # This compiler sees only the libraries of its own folder. Only g++ goes on the PATH, so Go and
    # Rust still link with the system's compiler.
    - name: Install GCC
      shell: bash
      run: |
        "$CONDA/bin/conda" create --yes --quiet --prefix "$RUNNER_TEMP/gcc" \
          --override-channels --channel conda-forge gxx=16 gtest nlohmann_json
        mkdir -p "$RUNNER_TEMP/bin"
        ln -s "$RUNNER_TEMP/gcc/bin/g++" "$RUNNER_TEMP/bin/g++"
        echo "$RUNNER_TEMP/bin" >> "$GITHUB_PATH"
    - name: Install Maven
      shell: bash
      working-directory: ${{ runner.temp }}
      env:
        VERSION: 3.10.3
        SHA512: 7d3df2acfb4fd2a6e0e2bd19509e336484cc7c205e6c26bdba4cf5656a6513ee64d97e8de0350eb484b8e905c9b4b0058b9a14086293fed788599b593a3c16ff
      run: |
        archive=apache-maven-$VERSION-bin.tar.gz
        curl -fsSLO "https://repo1.maven.org/maven2/org/apache/maven/apache-maven/$VERSION/$archive"
        echo "$SHA512  $archive" | sha512sum -c -
        tar -xzf "$archive"
        echo "$PWD/apache-maven-$VERSION/bin" >> "$GITHUB_PATH"

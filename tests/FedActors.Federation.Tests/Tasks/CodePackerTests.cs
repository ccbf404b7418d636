using Contracts;
using FedActors.Configuration.Options;
using FedActors.Core;
using FedActors.Federation.Code;
using FedActors.Federation.Tasks;

namespace FedActors.Federation.Tests.Tasks;

public sealed class CodePackerTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    private ModelOptions Model => new() { Kind = ModelKind.Python, Script = _directory["train.py"] };

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Data_keys_and_environments_stay_behind_even_if_their_folder_is_named()
    {
        Write("train.py", "import net\nopen('rows.csv')");
        Array.ForEach(
            ["net.py", "old.py", "rows.csv", "rows.json", "kit/site.key", ".git/hook.py", "env/pyvenv.cfg", "env/lib/torch.py"],
            name => Write(name, ""));

        Assert.Equal("net.py train.py", Names(Model));
        Assert.Equal("rows.csv", Assert.Single(CodePacker.LeftOut(Model, CodePacker.Pack(Model))));
        Assert.Equal("net.py old.py train.py", Names(Model with { Files = ["."] }));
        Assert.Equal("net.py rows.json train.py", Names(Model with { Files = ["rows.json"] }));
        Write("note.txt", "-----BEGIN EC PRIVATE KEY-----\nAAAA");
        Assert.All(["kit/site.key", "note.txt", "env", "absent", ".."],
            name => Assert.Throws<MalformedInputException>(() => Names(Model with { Files = [name] })));
    }

    [Fact]
    public void The_digest_ignores_the_folder_times_and_line_ends_but_not_the_class()
    {
        Write("train.py", "a = 1\nb = 2\n");
        Write("other/train.py", "\uFEFFa = 1\r\nb = 2\r\n");
        File.SetLastWriteTimeUtc(_directory["train.py"], DateTime.UnixEpoch);
        ModelOptions flare = Model with { Kind = ModelKind.Nvflare, Class = "model.Net(2)" };
        Write("model.py", "");

        Assert.Equal(CodePacker.Pack(Model).Digest, CodePacker.Pack(Model with { Script = _directory["other/train.py"] }).Digest);
        Assert.NotEqual(CodePacker.Pack(flare).Digest, CodePacker.Pack(flare with { Class = "model.Net(3)" }).Digest);
        Assert.Equal("model.py train.py", Names(flare));
    }

    [Fact]
    public void Added_folders_and_further_files_are_followed_and_files_beside_a_module_are_noticed()
    {
        Write("train.py", "import paths, util, pkg.net");
        Write("paths.py", "sys.path.insert(0, os.path.join(here, 'lib', 'own'))\nsys.path.append('..')");
        Write("pkg/net.py", "Path(__file__).parent / 'conf' / 'net.yaml'");
        Write("more/a.py", "import shared");
        Array.ForEach(
            ["lib/own/util.py", "pkg/conf/net.yaml", "shared.py", "more/secrets.yaml", "more/db_credentials.toml"],
            name => Write(name, ""));
        Write("more/tokenizer.yaml", "a: 1\r\n");
        ModelOptions model = Model with { Files = ["more"] };

        Assert.Equal("lib/own/util.py more/a.py more/tokenizer.yaml paths.py pkg/net.py shared.py train.py", Names(model));
        Assert.Equal("pkg/conf/net.yaml", Assert.Single(CodePacker.LeftOut(model, CodePacker.Pack(model))));
        Assert.Equal("a: 1\n", CodePacker.Pack(model).Find("more/tokenizer.yaml")!.Text);
    }

    [Fact]
    public void A_listed_folder_gives_a_pretrained_model_and_the_rest_is_named()
    {
        Write("train.py", "");
        string[] sent = ["base/config.json", "base/model.safetensors", "base/special_tokens_map.json", "base/vocab.txt"];
        string[] kept = ["base/api_key.txt", "base/patients.csv"];
        Array.ForEach([.. sent, .. kept, "base/.cache/lock", "base/__pycache__/net.pyc"], name => Write(name, ""));
        ModelOptions model = Model with { Files = ["base/"] };

        Assert.Equal($"{string.Join(' ', sent)} train.py", Names(model));
        Assert.Equal(kept, CodePacker.ListOmissions(model).Select(omission => omission.Name));
    }

    [Fact]
    public void What_gitignore_names_is_left_out_and_named_unless_the_run_lists_it()
    {
        Write(".gitignore", "local*\nbase/\ntrain.py\n");
        Write("train.py", "import net, local_login");
        Array.ForEach(["net.py", "local_login.py", "conf/net.yaml", "conf/local.yaml", "base/a.bin"], name => Write(name, ""));
        ModelOptions model = Model with { Files = ["conf", "base"] };

        Assert.Equal("base/a.bin conf/net.yaml net.py train.py", Names(model));
        Assert.Equal(
            [new("conf/local.yaml", ".gitignore names them"), new("local_login.py", ".gitignore names them")],
            CodePacker.ListOmissions(model));
        model = model with { Files = ["conf", "conf/local.yaml", "local_login.py"] };
        Assert.Equal("conf/local.yaml conf/net.yaml local_login.py net.py train.py", Names(model));
        Assert.Empty(CodePacker.ListOmissions(model));
    }

    [Theory]
    [InlineData("local.py", "net.py train.py")]
    [InlineData("*", "local.py net.py train.py")]
    public void The_rules_of_the_repository_apply_unless_they_ignore_the_whole_project(string rule, string packed)
    {
        Write(".gitignore", rule);
        Array.ForEach([".git/HEAD", "project/net.py", "project/local.py"], name => Write(name, ""));
        Write("project/train.py", "import net, local");

        Assert.Equal(packed, Names(Model with { Script = _directory["project/train.py"] }));
    }

    [Fact]
    public void Random_gitignore_files_exclude_what_Git_excludes()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/git"), "Git is not installed.");
        string[] folders = ["", "a/", "b/", "a/b/", "b/a/", "a/b/a/"], leaves = ["x.py", "y.yaml", "ab", "#c", "d e"];
        string[] parts = ["a", "b", "*", "**", "?", "*.py", "[ax]*", "[!a]", "y.yaml", "ab", @"\#c", "d e", "x.p[t-z]"];
        string[] files = [.. folders.SelectMany(folder => leaves.Select(leaf => folder + leaf))];
        Array.ForEach(files, name => Write(name, ""));
        OwnAssembly.Said("git", "init", "-q", _directory.Path);
        var random = new Random(72);
        string Pick(params string[] choices) => choices[random.Next(choices.Length)];
        string DrawRule() => Pick("", "", "!", "#") + Pick("", "", "/")
            + string.Join('/', Enumerable.Range(0, random.Next(1, 4)).Select(_ => Pick(parts))) + Pick("", "", "/", " ");
        for (int world = 0; world < 60; world++)
        {
            string[] texts = [.. Enumerable.Range(0, 2).Select(_ => $"{DrawRule()}\n{DrawRule()}\n{DrawRule()}\n")];
            Write(".gitignore", texts[0]);
            Write("a/.gitignore", texts[1]);
            var ours = new GitIgnore(_directory.Path);

            string[] kept = OwnAssembly
                .Said("git", "-C", _directory.Path, "ls-files", "--others", "--exclude-per-directory=.gitignore").Split('\n');

            string[] wrong = [.. files.Where(name => ours.Excludes(_directory[name]) == kept.Contains(name))];
            Assert.True(wrong is [], $"{string.Join("--\n", texts)}differs for {string.Join(", ", wrong)}");
        }
    }

    [Fact]
    public void A_Flower_app_is_sent_without_its_server()
    {
        Write("pyproject.toml", "serverapp = 'server:app'\nclientapp = 'client:app'");
        Write("server.py", "import net, scoring");
        Array.ForEach(["client.py", "net.py", "scoring.py"], name => Write(name, "import net"));

        Assert.Equal("client.py net.py pyproject.toml", Names(new() { Kind = ModelKind.Flower, Script = _directory.Path }));
    }

    [Fact]
    public void An_assembly_brings_its_own_references_and_native_files_but_not_those_of_the_product()
    {
        Array.ForEach(["Net.dll", "runtimes/linux-x64/fast.so", "runtimes/linux-x64/torch.so"], name => Write(name, ""));
        Write("Net.deps.json", """
            {"runtimeTarget": {"name": "net"}, "targets": {"net": {
              "Net/1": {"runtime": {"Net.dll": {}}, "dependencies": {"FedActors.MyLayers": "2", "TorchSharp": "3"}},
              "FedActors.MyLayers/2": {"runtimeTargets": {"runtimes/linux-x64/fast.so": {}}},
              "TorchSharp/3": {"runtimeTargets": {"runtimes/linux-x64/torch.so": {}}}}}}
            """);
        ModelOptions model = new() { Kind = ModelKind.Module, Assembly = _directory["Net.dll"] };

        Assert.Equal("Net.deps.json Net.dll runtimes/linux-x64/fast.so", Names(model));
        Assert.DoesNotContain(AssemblyReferences.Of(typeof(CodePacker).Assembly.Location),
            file => Path.GetFileName(file).StartsWith("FedActors.", StringComparison.Ordinal));
    }

    [Fact]
    public void A_syntax_error_is_found_without_running_the_code()
    {
        Write("train.py", "def later():\n    import net");
        Write("net.py", "a = 1\nb = = 2");
        using var code = new PreparedCode(CodePacker.Pack(Model));
        FederationOptions run = Texts.Options("") with { Model = Model, Trainer = new() { Python = Python.With("sys") } };

        Assert.Contains("net.py, line 2", Assert.Throws<MalformedInputException>(() => code.RequireSyntax(run)).Message);
    }

    [Theory]
    [InlineData("dependencies = ['NumPy>=1', 'fedactors', 'absent-one; python_version < \"3\"']", "", "")]
    [InlineData("requires-python = '<3'\n# dependencies = [\n#  'numpy<1', 'absent',\n# ]", "", "python<3 numpy<1 absent")]
    [InlineData("dependencies = [", "", "valid requirements in PEP 723 comments or pyproject.toml")]
    [InlineData(null, "[project]\ndependencies = ['numpy', 'absent-one~=2.1']", "absent-one~=2.1")]
    [InlineData("dependencies = []", "[project]\ndependencies = ['absent-one']", "")]
    public void Requirements_are_compared_without_running_the_code(string? inline, string project, string missing)
    {
        string python = Python.With("numpy");
        Write("train.py", (inline is null ? "" : $"# /// script\n# {inline}\n# ///\n") + $"open(r'{_directory["ran"]}', 'w')");
        Write("pyproject.toml", project);

        RequirementCheck found = CodeRequirements.Check(CodePacker.Pack(Model), [python, _directory["no-python"]]);

        Assert.Equal(missing, string.Join(' ', found.Missing));
        Assert.Equal(missing == "" ? python : null, found.Python);
        Assert.False(File.Exists(_directory["ran"]));
    }

    [Theory]
    [InlineData("'numpy<1'", true, "", "^numpy [0-9.]+$")]
    [InlineData("'numpy<1'", false, "numpy<1", "^numpy [0-9.]+$")]
    [InlineData("'numpy<1', 'absent'", true, "numpy<1 absent", "^$")]
    [InlineData("'numpy'", true, "", "^$")]
    public void A_site_can_accept_other_versions_but_no_absence(string stated, bool accepts, string missing, string others)
    {
        string python = Python.With("numpy");
        Write("train.py", $"# /// script\n# dependencies = [{stated}]\n# ///\n");

        RequirementCheck found = CodeRequirements.Check(CodePacker.Pack(Model), [_directory["no-python"], python], accepts);

        Assert.Equal(missing, string.Join(' ', found.Missing));
        Assert.Equal(missing == "" ? python : null, found.Python);
        Assert.Matches(others, string.Join(' ', found.OtherVersions));
    }

    [Fact]
    public void Without_requirements_the_unconditional_imports_count()
    {
        Write("train.py", "import os, net, absent_one as a\nimport fedactors\ntry:\n    import absent_two\nexcept: pass");
        Write("net.py", "");

        RequirementCheck found = CodeRequirements.Check(CodePacker.Pack(Model), [_directory["no-python"], Python.With("numpy")]);

        Assert.Equal("absent_one", Assert.Single(found.Missing));
        Assert.Equal(2, found.Details.Count);
    }

    private static string Names(ModelOptions model) =>
        string.Join(' ', CodePacker.Pack(model).Files.Select(file => file.Name).Except([CodeEntry.FileName]));

    private void Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_directory[name])!);
        File.WriteAllText(_directory[name], text);
    }
}

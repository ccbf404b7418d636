using Contracts;
using FedActors.Configuration.Options;
using FedActors.Core;
using FedActors.Federation.Code;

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

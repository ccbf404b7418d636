using System.Text;
using Contracts;
using FedActors.Configuration.Options;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Federation.Code;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>The digest of a site's code covers the files that train, and no others.</summary>
public sealed class LocalCodeTests : IDisposable
{
    private static readonly string[] Modules =
        ["net.py", "data.py", "größe.py", "fedactors.py", "pkg/__init__.py", "pkg/a.py", "pkg/b.py", "loose/c.py", "data/other.py"];

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("import torch, fedactors", "")]
    [InlineData("import os, net as n, data", "data.py net.py")]
    [InlineData("x = 1; import größe", "größe.py")]
    [InlineData("def f():\n    try: from net import Net\n    except ImportError: pass", "net.py")]
    [InlineData("from pkg import (\n  a as first,  # (one)\n  Thing,\n)", "pkg/__init__.py pkg/a.py")]
    [InlineData("from pkg \\\n  import \\\n  b", "pkg/__init__.py pkg/b.py")]
    [InlineData("from pkg import *", "pkg/__init__.py pkg/a.py pkg/b.py")]
    [InlineData("import loose.c", "loose/c.py")]
    [InlineData("from torch import net", "")]
    [InlineData("importlib.import_module('pkg.b')", "pkg/__init__.py pkg/b.py")]
    [InlineData("# import net\n'''\nimport data\n'''\nprint(\"import pkg\", '#'); import größe", "größe.py")]
    [InlineData("def f():\n    yield from g\n    import net", "net.py")]
    public void A_script_has_the_modules_that_it_imports(string script, string expected)
    {
        Array.ForEach(Modules, module => Write(module, ""));
        Write("train.py", script);
        Assert.Equal(expected, ModulesOf("kind = python, script = train.py"));
    }

    [Fact]
    public void Seeded_packages_have_the_modules_that_Python_loads()
    {
        string python = Python.With("runpy");
        var random = new Random(58);
        string[] names = ["a", "b", "p", "p.a", "p.b", "p.q", "p.q.a", "n.a", "n.b"], packages = ["p", "p.q"];
        string[] cases = [.. Enumerable.Range(0, 60).Select(number => $"case{number}")];
        foreach ((string folder, string name) in cases.SelectMany(_ => names.Append("train"), (folder, name) => (folder, name)))
        {
            string[] package = name.Split('.')[..^(packages.Contains(name) ? 0 : 1)];
            Write($"{folder}/{name.Replace('.', '/')}{(packages.Contains(name) ? "/__init__" : "")}.py", string.Join('\n',
                Enumerable.Range(0, random.Next(name == "train" ? 1 : 0, 3))
                    .Select(_ => Import(random, random.GetItems(names, 1)[0].Split('.'), package))));
        }

        Write("loaded.py", """
            import os, runpy, sys
            for folder in sys.argv[1:]:
                before, sys.path[0] = set(sys.modules), folder
                runpy.run_path(os.path.join(folder, "train.py"))
                files = [getattr(sys.modules.pop(name), "__file__", None) or "" for name in set(sys.modules) - before]
                print(*sorted(os.path.relpath(file, folder).replace(os.sep, "/") for file in files if file.startswith(folder)))
            """);
        string loaded = OwnAssembly.Said(python, ["-B", _directory["loaded.py"], .. cases.Select(folder => _directory[folder])]);

        Assert.Equal(
            loaded.ReplaceLineEndings("\n").Split('\n')[..^1],
            cases.Select(folder => ModulesOf($"kind = python, script = \"{folder}/train.py\"")));
    }

    [Fact]
    public void A_change_of_any_module_changes_the_digest_and_other_files_do_not()
    {
        (string Name, string Text)[] files = [("train.py", "import net\n"), ("net.py", "import layers\n"), ("layers.py", "a = 1\n")];
        Array.ForEach(files, file => Write(file.Name, file.Text));
        string? first = Read("kind = python, script = train.py").Code.Digest;
        Array.ForEach(["better.py", "rows.csv", "__pycache__/net.pyc", ".venv/lib.py"], other => Write(other, "b = 2"));

        foreach ((string name, string text) in files)
        {
            Assert.Equal(first, Read("kind = python, script = train.py").Code.Digest);
            Write(name, $"{text}b = 2\n");
            Assert.NotEqual(first, Read("kind = python, script = train.py").Code.Digest);
            Write(name, text);
        }
    }

    [Fact]
    public void A_renamed_copy_saved_on_Windows_is_the_same_code()
    {
        Write("here/train.py", "import net\nname = 'ü'\n");
        Write("here/net.py", "a = 1\n");
        Write("there/mine.py", "\uFEFFimport net\r\nname = 'ü'\r\n");
        Write("there/net.py", "a = 1\r\n");
        Assert.True(
            Read("kind = python, script = here/train.py").Code.Matches(Read("kind = python, script = there/mine.py").Code));
    }

    [Theory]
    [InlineData("app")]
    [InlineData("app/pyproject.toml")]
    public void A_Flower_app_has_the_modules_of_both_components(string script)
    {
        Write("app/pyproject.toml", """
            [tool.flwr.app.components]
            # clientapp = "demo.old:app"
            serverapp = 'demo.server:app'
            clientapp = "demo.client:app"
            """);
        Array.ForEach(["__init__", "server", "task", "old"], module => Write($"app/src/demo/{module}.py", ""));
        Write("app/src/demo/client.py", "from .task import train");

        Assert.Equal(
            "src/demo/__init__.py src/demo/client.py src/demo/server.py src/demo/task.py",
            ModulesOf($"kind = flower, script = {script}"));
        Assert.Equal("pyproject.toml", Read($"kind = flower, script = {script}").Code.Name);
    }

    [Fact]
    public void An_assembly_has_the_assemblies_beside_it_that_it_references()
    {
        foreach (string name in (string[])["FedActors.Federation.Tests", "FedActors.Core"])
        {
            File.Copy(Path.Combine(AppContext.BaseDirectory, $"{name}.dll"), _directory[$"{name}.dll"]);
        }

        File.Copy(typeof(Assert).Assembly.Location, _directory["xunit.v3.assert.dll"]);
        File.Copy(OwnAssembly.Path, _directory["My.Networks.dll"]);

        string[] found = ModulesOf("kind = module, assembly = \"FedActors.Federation.Tests.dll\"").Split(' ');
        Assert.Contains("xunit.v3.assert.dll", found);
        Assert.Empty(found.Intersect(["FedActors.Core.dll", "My.Networks.dll"]));
    }

    [Theory]
    [InlineData(null, "Net", true)]
    [InlineData("Net", null, true)]
    [InlineData("Net", "Shapes.Net", true)]
    [InlineData("Shapes.Net", "Others.Net", false)]
    [InlineData("Deep", "Net", false)]
    public void Another_class_of_the_same_assembly_is_other_code(string? named, string? own, bool matches) => Assert.Equal(
        matches, new RunCode("a.dll") { Digest = "1", Class = named }.Matches(new("a.dll") { Digest = "1", Class = own }));

    [Fact]
    public void A_file_that_is_not_here_is_named_without_a_digest_and_with_a_warning()
    {
        List<string> warnings = [];
        RunCode named = LocalCode.NameIn(Run("kind = python, script = better.py"), warnings.Add).Model.Code!;

        Assert.Contains("better.py is not on this machine", Assert.Single(warnings), StringComparison.Ordinal);
        Assert.True(named.Matches(new("better.py") { Digest = "1" }));
        Assert.False(named.Matches(new("train.py") { Digest = "1" }));
    }

    [Fact]
    public void The_named_code_is_stored_outside_the_runs_identity_and_follows_an_edited_name()
    {
        Write("train.py", "");
        FederationOptions plain = Run("kind = python, script = train.py"), run = LocalCode.NameIn(plain, Assert.Fail);
        ModelOptions stored = Texts.Options(EffectiveConfiguration.Json(run)).Model;

        Assert.Equal(plain.Configuration, run.Configuration);
        Assert.DoesNotMatch("\"(named-)?code\"", EffectiveConfiguration.Json(plain));
        Assert.Equal(Read("kind = python, script = train.py").Code, stored.WithCode(stored.Code).Code);
        Assert.Equal(new RunCode("better.py"), (stored with { Script = @"C:\work\better.py" }).WithCode(stored.Code).Code);
        Assert.Null((stored with { CodeDemand = CodeDemand.Any }).WithCode(stored.Code).Code);
    }

    private static string Import(Random random, string[] module, string[] package)
    {
        int shared = module[..^1].Zip(package).TakeWhile(names => names.First == names.Second).Count();
        string whole = string.Join('.', module), parent = string.Join('.', module[..^1]);
        return random.Next(6) switch
        {
            0 when parent.Length > 0 => $"from {parent} import {module[^1]} as other",
            1 or 2 when shared > 0 =>
                $"from {new string('.', package.Length - shared + 1)}{string.Join('.', module[shared..^1])} "
                + $"import ({module[^1]} as x,)",
            3 => $"text = 'import {whole}'  # import {whole}",
            4 => $"__import__(\"{whole}\")",
            _ => $"import sys, {whole} as x",
        };
    }

    private void Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_directory[name])!);
        File.WriteAllBytes(_directory[name], Encoding.UTF8.GetBytes(text));
    }

    private FederationOptions Run(string model) => TabularSettings.Reader.ReadAlone(
        Texts.Section($"data.source = declared, model {{ {model} }}", _directory["run.conf"]));

    private LocalCode Read(string model) => LocalCode.Of(Run(model).Model)!;

    private string ModulesOf(string model) => string.Join(' ', Read(model).Files.Skip(1).Select(file => file.Name));
}

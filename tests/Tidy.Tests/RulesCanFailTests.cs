namespace Tidy.Tests;

/// <summary>Checks that each rule reports a planted violation on the right line, and accepts similar valid text.</summary>
public sealed class RulesCanFailTests
{
    [Fact]
    public void An_empty_catch_is_found()
    {
        Assert.Single(CommittedText.EmptyCatches(File("try { a(); } catch (IOException) { }")));
        Assert.Single(CommittedText.EmptyCatches(File("try { a(); }\ncatch\n{\n}")));
        Assert.Empty(CommittedText.EmptyCatches(File("try { a(); } catch (IOException) { /* The file is gone already: as wanted. */ }")));
    }

    [Fact]
    public void Machine_paths_and_registries_are_found()
    {
        Assert.Equal(2, Assert.Single(CommittedText.Check("a.md", "one\nsee /ho" + "me/someone/file")).Line);
        Assert.Single(CommittedText.Check("a.md", "from https://api.nu" + "get.org/v3"));
        Assert.Empty(CommittedText.Check("a.md", "docs/ho" + "me/page and the ro" + "ot/branch"));
    }

    [Fact]
    public void Forbidden_lost_and_circular_arrows_are_found()
    {
        Dictionary<string, string[]> found = ProjectArrows.Allowed.ToDictionary(pair => pair.Key, pair => pair.Value);
        Assert.Empty(ProjectArrows.Check(found));
        Assert.Null(ProjectArrows.Cycle(found));
        found["Kernel"] = ["Cli"];
        Assert.Contains("Kernel -> Cli is not allowed", Assert.Single(ProjectArrows.Check(found)).Message, StringComparison.Ordinal);
        Assert.NotNull(ProjectArrows.Cycle(found));
        found["Kernel"] = [];
        found["Storage"] = [];
        found["Extra"] = [];
        Assert.Equal(2, ProjectArrows.Check(found).Count());
    }

    [Fact]
    public void A_name_of_the_round_table_that_is_gone_is_found()
    {
        const string Page = "| # | Stage | Where |\n|---|---|---|\n| 1 | select | `Thing.Select` -> `Gone` |\n| 2 | close | `Thing.Close` |\n\n`Elsewhere.Free`\n";
        SourceFile file = File("public sealed class Thing\n{\n    public void Select() => Close();\n}\n");
        Finding[] found = [.. RoundTable.Check(Page, [file])];
        Assert.Equal(["no type Gone is in src/", "declares no Close"], found.Select(finding => finding.Message.Contains("Gone") ? "no type Gone is in src/" : "declares no Close"));
        Assert.Equal([3, 4], found.Select(finding => finding.Line));
    }

    [Fact]
    public void A_test_of_the_fault_checklist_that_is_gone_is_found()
    {
        const string Page = "# The fault checklist\n| 1 | x | `ThingTests.Goes_well`, `ThingTests.Went_well` |\n| 2 | y | `GoneTests` |\n## After\n`ElseTests`\n";
        SourceFile[] files = [new("tests/FedActors.Core.Tests/ThingTests.cs", "public void Goes_well() { }")];
        Assert.Equal(["no test Went_well is there", "no test class GoneTests is there"], FaultChecklist.Check(Page, files).Select(finding => finding.Message));
    }

    private static SourceFile File(string text) => new("src/FedActors.Core/Rounds/Thing.cs", text);
}

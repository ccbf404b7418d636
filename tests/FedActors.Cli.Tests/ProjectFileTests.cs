using FedActors.Core.Projects;
using FedActors.Hocon;
using FedActors.Hocon.Values;
using FedActors.Runs.Tabular;

namespace FedActors.Cli.Tests;

public sealed class ProjectFileTests
{
    private const string Complete = """
        name = heart, purpose = "Risk factors", people = [anna], ends = "2030-12-31"
        sites = [lyon, berlin], columns = all, methods = [glm]

        """;

    [Fact]
    public void The_defaults_are_the_narrowest_and_the_order_of_lists_does_not_matter()
    {
        Project project = Read("");
        Assert.Equal(
            ("default", CloseQuestionRule.HoldBack, false, false),
            (project.DataSet, project.CloseQuestions, project.SharesResults, project.IsOptional));
        Assert.Equal(project.Digest(), Project.FromJson(Read("sites = [berlin, lyon, lyon]").ToJson()).Digest());
    }

    [Theory]
    [InlineData("columns = null", "columns = all")]
    [InlineData("sites = []", "sites = [first, second]")]
    [InlineData("people = all", "by name")]
    [InlineData("people = [bruno]", "no valid key is known for bruno")]
    [InlineData("keys.anna = abc", "no valid key is known for anna")]
    [InlineData("ends = \"31.12.2030\"", "last day")]
    [InlineData("protections = [mask]", "expected masks")]
    [InlineData("close-question = record", "close-questions")]
    [InlineData("name = none", "other than")]
    public void A_mistake_gets_its_fix(string setting, string fix) =>
        Assert.Contains(fix, Assert.Throws<HoconException>(() => Read(setting)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("by the person who holds them", "HoldBack")]
    [InlineData("by their holder", "Record")]
    public void Only_the_project_that_an_earlier_init_wrote_is_narrowed_and_its_approval_still_covers_it(string end, string rule)
    {
        Project stored = Read("name = own-files, close-questions = record, "
            + $"purpose = \"Any study of the files that were given to fedactors init, {end}\"");

        Project signed = OwnFilesProject.Narrow(stored);

        Assert.Equal(rule, $"{signed.CloseQuestions}");
        Assert.True(stored.Covers(signed));
    }

    private static Project Read(string more) => ProjectFile.Read(
        new ConfigSection(HoconDocument.ParseText(Complete + more, "heart.conf")),
        person => person == "anna" ? new string('a', 64) : null);
}

using FedActors.Analyses.Studies;
using FedActors.Computations.Agreement;
using FedActors.Core.Findings;
using FedActors.Reports.Tabular.Studies;

namespace FedActors.Federation.Tests.Contests;

public sealed class RareClassTests
{
    [Theory]
    [InlineData("trees", true)]
    [InlineData("auto", true)]
    [InlineData("auto", false)]
    public void Its_rows_are_left_out_with_advice_that_keeps_them(string kind, bool isMasked)
    {
        ContestTrial trial = CreateTrial(kind, "moved", "back", "home") with { IsMasked = isMasked };

        ContestTrial.Trained without = trial.Run();
        ContestTrial.Trained declared =
            (trial with { Settings = $"{trial.Settings}, model.trees.levels {{ \"y\" = [back, home, moved] }}" }).Run();

        Assert.Equal((171, 180), (without.Study.Participants.Analysed, declared.Study.Participants.Analysed));
        string warning = Assert.Single(StudyWarnings.Of(without.Study.Study, without.Study.Participants));
        Assert.Contains("model.trees.levels { \"y\"", warning);
        Assert.DoesNotContain("moved", warning);
        Assert.Contains("moved", declared.Study.Study.Column("y").Levels!);
    }

    [Theory]
    [InlineData("trees", "no", "yes")]
    [InlineData("auto", "0", "1")]
    public void The_rare_answer_of_a_yes_or_no_label_is_a_class(string kind, string usual, string rare)
    {
        ContestTrial.Trained trained = CreateTrial(kind, rare, usual).Run();

        Assert.Equal([usual, rare], trained.Study.Study.Column("y").Levels);
        Assert.Equal(180, trained.Study.Participants.Analysed);
    }

    [Theory]
    [InlineData("trees", true, "moved", "back", "home")]
    [InlineData("auto", true, "moved", "back", "home")]
    [InlineData("auto", false, "moved", "back", "home")]
    public void A_class_of_three_people_leaves_no_trace_in_the_model(
        string kind, bool isMasked, string rare, params string[] usual)
    {
        ContestTrial.Trained Train(int value)
        {
            string WriteRow(int row) => row == 0 ? $"{value},{rare}" : $"{row % 47},{usual[row % usual.Length]}";
            string settings = $"model.trees.levels.y = [{string.Join(", ", usual)}, {rare}]";
            var tables = MadeUpTables.AtSites(_ => ContestTrial.Table("x,y", Enumerable.Range(0, 60).Select(WriteRow)));
            string brief = kind == "trees" ? "\nmodel.trees.count = 2" : "";
            return new ContestTrial(settings + brief, tables) { Kind = kind, IsMasked = isMasked }.Run();
        }

        (ContestTrial.Trained low, ContestTrial.Trained high) = (Train(2), Train(15));

        Assert.Equal(low.Result.Model!.Value.GetRawText(), high.Result.Model!.Value.GetRawText());
        Assert.Contains(new Finding.ScarceClass("y", rare, 5), low.Result.TestSummary!.Findings!);
    }

    [Theory]
    [InlineData("trees")]
    [InlineData("auto")]
    public void An_outcome_of_three_people_is_refused(string kind)
    {
        IEnumerable<string> rows = Enumerable.Range(0, 60).Select(row => $"{row % 17},{(row == 0 ? "yes" : "no")}");
        var trial = new ContestTrial("", MadeUpTables.AtSites(_ => ContestTrial.Table("x,y", rows))) { Kind = kind };

        Assert.Contains("fewer than two classes remain", Assert.Throws<AnalysisFailedException>(trial.Run).Message);
    }

    [Fact]
    public void Another_second_class_must_be_declared() =>
        Assert.Contains(
            "model.trees.levels", Assert.Throws<AgreementException>(CreateTrial("auto", "moved", "home").Run).Message);

    private static ContestTrial CreateTrial(string kind, string rare, params string[] usual)
    {
        string WriteTable(int site) => ContestTrial.Table("x,y", Enumerable.Range(0, 60)
            .Select(row => $"{((7 * row) + site) % 47},{(row < 3 ? rare : usual[row % usual.Length])}"));
        string brief = kind == "trees" ? "model.trees.count = 2" : "model.candidates = [linear]";
        return new ContestTrial(brief, MadeUpTables.AtSites(WriteTable)) { Kind = kind };
    }
}

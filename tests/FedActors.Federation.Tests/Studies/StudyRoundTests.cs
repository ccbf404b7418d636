using FedActors.Analyses.Methods;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Results;
using FedActors.Analyses.Studies;
using FedActors.Analyses.StudyResults;
using FedActors.Core.Queries;
using static FedActors.Federation.Tests.Studies.StudyTrial;

namespace FedActors.Federation.Tests.Studies;

/// <summary>Tests the participant count and the rounds in which the analyses run.</summary>
public sealed class StudyRoundTests
{
    [Fact]
    public void Analyses_side_by_side_give_what_each_gives_alone_on_the_common_rows()
    {
        string[] tables = [Lacking(3), Lacking(0)];
        const string Both =
            "analyses { one { kind = glm, family = gaussian, formula = \"y ~ x\" }, two { kind = glm, family = poisson, formula = \"y ~ 1\" } }";

        StudyResult result = new StudyTrial(Both, tables).Run();

        Assert.Equal(["one", "two"], result.Analyses.Select(analysis => analysis.Name));
        Assert.Equal(new StudyTrial(Glm("y ~ x"), tables).Run().Analyses[0].Terms, result.Analyses[0].Terms);
        Assert.Equal(Math.Log(((2 * 85) - 3) / 57.0), result.Analyses[1].Terms![0].Estimate!.Value, 1e-9);
        Assert.Equal(
            (57, 3, 3), (result.Participants.Analysed, result.Participants.Incomplete, result.Participants.Missing["x"]));
    }

    [Fact]
    public void Without_masks_a_small_count_does_not_leave_its_site()
    {
        var trial = new StudyTrial(Glm("y ~ x"), [Lacking(2), Lacking(8), Lacking(9)], cellMin: 5);

        Participants participants = trial.Run().Participants;

        Assert.All(["incomplete", "missing", "incomplete by site"], field =>
            Assert.DoesNotContain(2, trial.Answers[0].Answer.Integers(field)));
        Assert.Equal((null, null), (participants.Incomplete, participants.Missing["x"]));
        Assert.Equal([null, 8, 9], participants.Sites.Select(site => site.Incomplete));
    }

    [Fact]
    public void With_masks_the_total_is_exact_and_a_second_site_hides_the_small_count()
    {
        Participants participants = new StudyTrial(Glm("y ~ x"), [Lacking(2), Lacking(8), Lacking(9)], 5, isMasked: true)
            .Run().Participants;

        Assert.Equal(19, participants.Incomplete);
        Assert.Equal([null, null, 9], participants.Sites.Select(site => site.Incomplete));
    }

    [Fact]
    public void No_withheld_count_follows_from_the_total_and_the_shown_ones()
    {
        var random = new Random(31);
        for (int i = 0; i < 2000; i++)
        {
            long[] counts = [.. Enumerable.Range(0, random.Next(2, 6)).Select(_ => random.Next(3) * random.NextInt64(8))];
            long?[] shown = ParticipantCount.ShownBeside(counts.Select(count => (long?)count), counts.Sum(), 5);

            long rest = counts.Sum() - shown.Sum()!.Value;
            Assert.True(counts.Sum() < 5 || rest == 0
                || (rest >= 5 && shown.Count(count => count is null) > 1), string.Join(' ', counts));
        }
    }

    [Theory]
    [InlineData("masks", "a study with secure aggregation")]
    [InlineData("threshold", "cell-min = 5")]
    [InlineData("column", "\"z\"")]
    [InlineData("rows", "fewer complete rows")]
    public void A_site_refuses_a_study_that_breaks_its_rules(string change, string reason)
    {
        var trial = new StudyTrial(Glm("y ~ x"), [Lacking(0), Lacking(change == "rows" ? 27 : 0)], cellMin: 5);
        Study asked = change switch
        {
            "masks" => trial.Study with { IsMasked = true },
            "threshold" => trial.Study with { CellMin = 2 },
            "column" => trial.Study with { Columns = [.. trial.Study.Columns, new StudyColumn("z")] },
            _ => trial.Study,
        };

        Assert.Contains(reason, Assert.Throws<QueryRefusedException>(() => trial.Run(asked)).Message);
    }

    [Theory]
    [InlineData("seed", "the method \"faulty\" failed with InvalidOperationException: row 7")]
    [InlineData("site", "the method \"faulty\" failed at the site: InvalidOperationException")]
    [InlineData("stuck", "the analysis state is unchanged")]
    [InlineData("endless", "the analysis has not finished after 10000 rounds")]
    [InlineData("result", "its result contains a value that is infinite")]
    public void A_faulty_method_fails_the_run_under_the_name_of_its_analysis(string fault, string message)
    {
        var trial = new StudyTrial("analyses.mine.kind = faulty", [Lacking(0)], own: new Faulty(fault));

        Exception error = Assert.ThrowsAny<Exception>(() => trial.Run());

        Assert.StartsWith($"analysis \"mine\": {message}", error.Message);
        Assert.IsType(fault == "site" ? typeof(QueryRefusedException) : typeof(AnalysisFailedException), error);
        Assert.Equal(fault == "seed", error.Message.Contains("row 7", StringComparison.Ordinal));
    }

    private static string Lacking(int rows) => Table("y,x,z", 30, row => $"{row % 7},{(row < rows ? "" : row * row % 11)},{row}");

    private sealed class Faulty(string fault) : IAnalysisMethod, IComputation<int, string>
    {
        public string Kind => "faulty";

        public IReadOnlyList<AnalysisSetting> Settings => [];

        public AnalysisNeeds Needs(AnalysisSettings settings) => new("a fault", ["y"]);

        public Computation Create(AnalysisSettings settings, Study study) => Computation.Of(this);

        public int Start() => 0;

        public string? Ask(int state) => fault == "result" ? null : "again";

        public SumLayout Layout(string query) => new();

        public void Answer(string query, ISiteData data, SumWriter sum) => ThrowAt("site");

        public int Update(int state, SumReader total) => state + (fault == "stuck" ? 0 : ThrowAt("seed"));

        public AnalysisResult Finish(int state) => new("Faulty") { Terms = [new TermEstimate("x", double.NaN, null)] };

        private int ThrowAt(string place) => fault == place ? throw new InvalidOperationException("row 7") : 1;
    }
}

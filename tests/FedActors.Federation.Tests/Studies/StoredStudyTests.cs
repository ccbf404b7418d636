using System.Text.Json;
using System.Text.Json.Nodes;
using Contracts;
using FedActors.Analyses.Methods;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Results;
using FedActors.Analyses.SavedModels.Inference;
using FedActors.Analyses.Studies;
using FedActors.Analyses.StudyResults;
using FedActors.Computations.Agreement;
using FedActors.Core;
using FedActors.Core.Findings;
using FedActors.Federation.Tests.Contests;
using FedActors.Learning.Predictions;

namespace FedActors.Federation.Tests.Studies;

public sealed class StoredStudyTests
{
    private const string Start = """{"columns":[],"sites":["a"],"cellMin":5,"isMasked":true,"seed":7""";

    // Release 0.7.0 writes this if every switch is set.
    private const string Switched = Start + ""","label":"y","rowsPerPerson":2,"lacksTrial":true,"staggersTrees":true"""
        + ""","forecastsFromOrigin":true,"protectsEdges":true,"countsUnits":true,"groupName":"g","checksOutcomes":true"""
        + ""","checksEvents":true,"sharesHoldOut":true,"scarceClasses":["x"],"core":["a"],"restarts":1,"hasGroups":true"""
        + ""","findings":[],"missingWords":["?"],"derived":{"d":"x"},"recipe":2}""";

    private const string Named =
        Start + ""","recipe":1,"capabilities":["localCalendar","cheapContest","shortTables","boundedCorrections","refit"]}""";

    private const string Checkpoint = """{"rounds":3,"participants":null,"analyses":[],"sharesHoldOut":true"""
        + ""","staggersTrees":true,"forecastsFromOrigin":true,"capabilities":["refit"],"scarceClasses":["x"]}""";

    [Theory]
    [InlineData(Start + "}")]
    [InlineData(Switched)]
    [InlineData(Named)]
    public void A_released_study_is_written_as_it_was_read(string json) =>
        Assert.Equal(json, JsonSerializer.Serialize(Read(json), ResultJson.Default.Study));

    [Fact]
    public void A_released_checkpoint_is_written_as_it_was_read() =>
        Assert.Equal(Checkpoint, JsonSerializer.Serialize(ReadState(Checkpoint), StudyMessages.Default.StudyState));

    [Fact]
    public void What_older_nodes_have_caused_is_still_read()
    {
        const string Findings = """[{"is":"earlier-split","sites":["a"]},{"is":"earlier-recipe","sites":["a"]}]""";

        Assert.True(Read($"{Start},\"findings\":{Findings}}}").Findings is [Finding.EarlierSplit, Finding.EarlierRecipe]);
        Assert.Equal(TreeStop.NoTrial, JsonSerializer.Deserialize("\"older-node\"", ResultJson.Default.TreeStop));
    }

    [Fact]
    public void A_resumed_run_keeps_what_its_checkpoint_records_and_takes_the_rest_from_its_study()
    {
        var agreed = new Study([], ["a"]) { ProtectsEdges = true, IsCheapContest = true };

        Assert.True(ReadState(Checkpoint).RestoreChoices(agreed)
            is { ProtectsEdges: true, IsCheapContest: false, SharesHoldOut: true, RefitsLatest: true });
    }

    [Theory]
    [InlineData(33, true), InlineData(32, false)]
    public void Only_many_columns_can_make_a_short_table(int columns, bool isAllowed)
    {
        StudyPlan contest = new([new AnalysisSpec("auto", "auto", new Dictionary<string, IReadOnlyList<string>>())]);

        Study study = new StudyChoices(contest, [new SiteTable("y", new SiteColumn[columns])]).Apply(new Study([], ["a"]));

        Assert.Equal(isAllowed, study.AllowsShortTables);
    }

    [Theory]
    [InlineData("staggersTrees", "", "grow trees")]
    [InlineData("forecastsFromOrigin", "data.time-column = time, model.horizon = 2", "a whole horizon old")]
    public void A_contest_with_a_retired_algorithm_ends_with_its_model_so_far(string stamp, string settings, string cause)
    {
        static string Draw(int site) => ContestTrial.Table(
            "time,x,y", Enumerable.Range(0, 150).Select(row => $"{row},{row * site % 11},{(row * site % 11) + (row * 7 % 5)}"));
        string? refusal = null;
        byte[] RemoveStamp(StudySource leader, byte[] checkpoint)
        {
            JsonObject state = JsonNode.Parse(checkpoint)!.AsObject();
            Assert.True(state.Remove(stamp));
            byte[] stored = JsonSerializer.SerializeToUtf8Bytes(state);
            refusal = Assert.Throws<MalformedInputException>(() => leader.Restore(stored)).Message;
            return stored;
        }

        var trial = new ContestTrial($"data.regression = true\n{settings}", Draw(1), Draw(2), Draw(3));
        ContestTrial.Trained partial = (trial with { EndsAt = "candidates: tree 3", Stored = RemoveStamp }).Run();

        Assert.Contains(cause, refusal);
        Assert.Contains("partial result", refusal);
        Assert.Equal(PartialTrees.OfContest, partial.Study.Partial);
        Assert.NotEmpty(partial.Predict(Draw(4)));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData(""","core":[],"staggersTrees":true""", true)]
    [InlineData(""","core":[]""", false)]
    [InlineData(""","lacksTrial":true""", false)]
    public void Stored_trees_continue_unless_their_algorithm_is_retired(string fields, bool continues)
    {
        StudyPlan plan = new([new AnalysisSpec(
            "trees", "trees", new Dictionary<string, IReadOnlyList<string>> { ["automatic"] = ["true"] })]);

        Assert.Equal(continues, Record.Exception(() => RetiredAlgorithms.RequireNone(plan, Read($"{Start}{fields}}}"))) is null);
    }

    [Fact]
    public void A_forecast_from_rows_that_are_a_horizon_old_predicts_what_its_release_predicted()
    {
        using var directory = new TemporaryDirectory();
        IEnumerable<string> rows = Enumerable.Range(0, 60)
            .Select(day => $"{new DateOnly(2025, 1, 1).AddDays(day):yyyy-MM-dd},{80 + (10 * (day % 7)) + (day % 5)}");
        File.WriteAllLines(directory["days.csv"], rows.Prepend("day,sales"));
        byte[] file = File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "Releases", "forecast-0.6.0.safetensors"));

        using Scoring scoring = Scoring.Open(SavedModel.FromBytes(file, "model"), new PredictionRequest(directory["days.csv"]));

        Assert.Equal(
            [73.68586f, 66.048996f, 87.693985f, 118.3743f, 152.41748f, 150.55849f, 112.543976f],
            scoring.Predictor.Run().TakeLast(7).Select(row => (float)row.Scores[0]));
    }

    private static Study Read(string json) => JsonSerializer.Deserialize(json, ResultJson.Default.Study)!;

    private static StudyState ReadState(string json) => JsonSerializer.Deserialize(json, StudyMessages.Default.StudyState)!;
}

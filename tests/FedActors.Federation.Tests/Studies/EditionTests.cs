using System.Reflection;
using System.Text.Json;
using FedActors.Analyses.Methods;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Studies;
using FedActors.Analyses.StudyResults;
using FedActors.Computations.Agreement;

namespace FedActors.Federation.Tests.Studies;

public sealed class EditionTests
{
    private const string Start = """{"columns":[],"sites":["a"],"cellMin":5,"isMasked":true,"seed":7""";

    // Release 0.7.0 writes this if every switch is set.
    private const string Switched = Start + ""","label":"y","rowsPerPerson":2,"lacksTrial":true,"staggersTrees":true"""
        + ""","forecastsFromOrigin":true,"protectsEdges":true,"countsUnits":true,"groupName":"g","checksOutcomes":true"""
        + ""","checksEvents":true,"sharesHoldOut":true,"scarceClasses":["x"],"core":["a"],"restarts":1,"hasGroups":true"""
        + ""","findings":[],"missingWords":["?"],"derived":{"d":"x"},"recipe":2}""";

    private const string Checkpoint = """{"rounds":3,"participants":null,"analyses":[],"sharesHoldOut":true"""
        + ""","staggersTrees":true,"forecastsFromOrigin":true,"scarceClasses":["x"]}""";

    private static readonly StudyPlan Forecast = new([new AnalysisSpec(
        "auto", "auto", new Dictionary<string, IReadOnlyList<string>> { ["horizon"] = ["7"] })]);

    private static readonly SiteTable Earlier = new("y", []) { GrowsTrial = true, HasDependentRows = true };

    private static readonly SiteTable Current =
        Earlier with { StaggersTrees = true, ForecastsFromOrigin = true, HoldOut = new(IsNeeded: true, HasCopies: false) };

    [Fact]
    public void A_study_gains_no_switch_because_a_new_way_of_computing_is_a_capability()
    {
        IEnumerable<string> switches = typeof(Study)
            .GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .Where(property => property.CanWrite && IsSwitch(property.PropertyType)).Select(property => property.Name);

        // Only the JSON of released nodes and stores uses the first nine. The others are facts about the sites.
        string[] released =
        [
            "LacksTrial", "StaggersTrees", "ForecastsFromOrigin", "ProtectsEdges", "CountsUnits", "ChecksOutcomes",
            "ChecksEvents", "SharesHoldOut", "Recipe",
        ];
        Assert.Equal(["HasAbsences", "HasGroups", "IsMasked"], switches.Except(released).Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(Start + "}")]
    [InlineData(Switched)]
    public void A_released_study_is_written_as_it_was_read(string json) =>
        Assert.Equal(json, JsonSerializer.Serialize(Read(json), ResultJson.Default.Study));

    [Theory]
    [InlineData("staggersTrees", "TreeTrial StaggeredTrees")]
    [InlineData("forecastsFromOrigin", "TreeTrial OriginForecasts")]
    [InlineData("protectsEdges", "TreeTrial ProtectedEdges")]
    [InlineData("countsUnits", "TreeTrial UnitCounts")]
    [InlineData("checksOutcomes", "TreeTrial OutcomeCheck")]
    [InlineData("checksEvents", "TreeTrial EventCheck")]
    [InlineData("sharesHoldOut", "TreeTrial SharedHoldOut")]
    [InlineData("lacksTrial", "")]
    public void Each_released_switch_stands_for_one_capability(string field, string capabilities) =>
        Assert.Equal(capabilities, Name(Read($"{Start},\"{field}\":true}}").Edition));

    [Fact]
    public void Capabilities_can_travel_by_name_and_those_of_later_releases_are_ignored()
    {
        Assert.Equal(["unitCounts"], EditionJson.WriteNames([Capability.UnitCounts]));
        Assert.Equal("TreeTrial UnitCounts", Name(Read(Start + ""","capabilities":["notYetInvented","unitCounts"]}""").Edition));
    }

    [Fact]
    public void A_released_checkpoint_is_written_as_it_was_read() =>
        Assert.Equal(Checkpoint, JsonSerializer.Serialize(ReadState(Checkpoint), StudyMessages.Default.StudyState));

    [Fact]
    public void A_resumed_run_keeps_what_its_checkpoint_records_and_takes_the_rest_from_its_study()
    {
        Edition agreed = new EditionAgreement(Forecast, [("a", Current)]).Agree();
        Edition earlier = ReadState("""{"rounds":3,"participants":null,"analyses":[]}""").Edition;

        Assert.Equal("TreeTrial ProtectedEdges UnitCounts", Name(EditionJson.Resume(agreed, earlier)));
        Assert.Equal(agreed, EditionJson.Resume(agreed, ReadState(Checkpoint).Edition));
    }

    [Fact]
    public void A_study_uses_what_its_run_wants_and_every_site_announces()
    {
        Assert.Equal(
            "TreeTrial StaggeredTrees OriginForecasts ProtectedEdges UnitCounts SharedHoldOut",
            Name(new EditionAgreement(Forecast, [("a", Current), ("b", Current)]).Agree()));
        Assert.Equal("TreeTrial UnitCounts", Name(new EditionAgreement(Forecast, [("a", Current), ("b", Earlier)]).Agree()));
    }

    [Theory]
    [InlineData(33, "shortTables", true), InlineData(33, "", false), InlineData(32, "shortTables", false)]
    public void Only_many_columns_at_upgraded_nodes_can_make_a_short_table(int columns, string announced, bool isUsed)
    {
        StudyPlan contest = new([new AnalysisSpec("auto", "auto", new Dictionary<string, IReadOnlyList<string>>())]);
        SiteTable upgraded = Current with { Columns = new SiteColumn[columns], Capabilities = ["cheapContest", "shortTables"] };
        SiteTable other = upgraded with { Capabilities = ["cheapContest", announced] };

        Assert.Equal(isUsed, new EditionAgreement(contest, [("a", upgraded), ("b", other)]).Agree().Has(Capability.ShortTables));
    }

    [Theory]
    [InlineData("localCalendar", StudyPlan.LocalCalendarSetting)]
    [InlineData("boundedCorrections", StudyPlan.BoundedCorrectionsSetting)]
    public void A_forecasts_capability_is_optional_in_training_but_not_in_scoring(string name, string setting)
    {
        var capability = Enum.Parse<Capability>(name, ignoreCase: true);
        SiteTable upgraded = Current with { Capabilities = [name] };
        StudyPlan scoring = new([new AnalysisSpec(
            "score", "score", new Dictionary<string, IReadOnlyList<string>> { [setting] = ["true"] })]);

        Assert.True(new EditionAgreement(Forecast, [("a", upgraded)]).Agree().Has(capability));
        Assert.False(new EditionAgreement(Forecast, [("a", upgraded), ("b", Current)]).Agree().Has(capability));
        Assert.True(new EditionAgreement(scoring, [("a", upgraded)]).Agree().Has(capability));
        Assert.Throws<AgreementException>(() => new EditionAgreement(scoring, [("a", upgraded), ("b", Current)]).Agree());
    }

    [Fact]
    public void A_newcomer_needs_every_capability_that_its_study_uses()
    {
        Study study = new Study([], ["a"]).With(Capability.StaggeredTrees);

        EditionAgreement.RequireEdition(study, Current);
        var refusal = Assert.Throws<AgreementException>(() => EditionAgreement.RequireEdition(study, Earlier));
        Assert.Contains("Upgrade it", refusal.Message, StringComparison.Ordinal);
    }

    private static bool IsSwitch(Type type) =>
        (Nullable.GetUnderlyingType(type) ?? type) is var plain && (plain == typeof(bool) || plain.IsEnum);

    private static Study Read(string json) => JsonSerializer.Deserialize(json, ResultJson.Default.Study)!;

    private static StudyState ReadState(string json) => JsonSerializer.Deserialize(json, StudyMessages.Default.StudyState)!;

    private static string Name(Edition edition) => string.Join(' ', edition.ListCapabilities());
}

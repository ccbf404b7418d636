using System.Text.Json.Nodes;
using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Tabular;

/// <summary>The <c>person-privacy</c> section. It is written only if set, so that earlier releases can read other runs.</summary>
internal static class PersonPrivacySettings
{
    private const string Name = PersonPrivacy.Name;

    private static readonly PersonPrivacy None = new(Epsilon: 0);

    private static readonly SettingType<IReadOnlyList<string>?> Names = new(
        "list of texts, or null",
        (section, name, usual) => section.HasValue(name) ? section.Strings(name, []) : usual,
        names => names is null ? null : Texts.Json(names),
        names => names is null ? "null" : Texts.Text(names));

    /// <summary>A number of sites, or "all".</summary>
    public static SettingType<int> Colluders { get; } = CreateColluders();

    private static readonly SettingSection<PersonPrivacy> Inner = new SettingSection<PersonPrivacy>()
        .Set("epsilon", Number(PersonPrivacy.EpsilonMin, PersonPrivacy.EpsilonMax).OrNull(1),
            o => o.Epsilon == 0 ? null : o.Epsilon,
            (o, v) => o with { Epsilon = v ?? 0 },
            "The privacy cost of the whole run, which its analyses share equally. Smaller is more private; null gives exact "
                + "results. \"fedactors privacy error\" shows the error to expect.")
        .Set("delta", Number(PersonPrivacy.DeltaMin, PersonPrivacy.DeltaMax), o => o.Delta,
            "The slack in the guarantee. Choose a value below 1 / (number of people).")
        .Set("numbers", Names, o => o.Numbers,
            "The numeric columns whose bounds the run measures itself, for a part of its budget, such as [age, income]. If this "
                + "is a list, even an empty one, trees average each person's rows and score the final model.")
            .OmittedIfUsual()
        .Set("bounds", TreeSettings.ByColumn(ReadBounds, bounds => new JsonArray([.. bounds.Select(each => (JsonNode)each)])),
            o => o.Bounds,
            "The lowest and highest value of each numeric column, such as { age = [18, 100] }. Choose them without seeing the "
                + "rows. Other numbers are clamped, later follow-up times are censored, and text and dates are missing. "
                + "Columns that only data.where names need no declaration.")
        .Set("levels", TreeSettings.ByColumn(StudyReader.ReadLevels, Texts.Json), o => o.Levels,
            "The levels of each category and binary outcome, such as { defaulted = [no, yes] }. Other values are missing. "
                + "A model uses every declared column. The classes of images are the levels of \"class\".")
        .Set("colluders", Colluders.OrNull(1), o => o.Colluders,
            "How many sites may collude with the seed node. The highest of this value and the sites' node.policy.colluders "
                + "applies. In one process, null means 1. --epsilon sets all.")
        .Set("rows-per-person", Whole(1, PersonPrivacy.CountMax), o => o.RowsPerPerson,
            "How many of a person's selected, complete rows a site uses, in file order. The site's data.csv.group identifies "
                + "people, and rows in which it is missing are left out. Without it, each row is a person. A model takes "
                + "the mean of a person's rows. Otherwise the noise grows in proportion. Counts, curves and regressions need 1.")
        .Set("sites-per-person", Whole(1, PersonPrivacy.CountMax), o => o.SitesPerPerson,
            "At how many sites one person may have rows and still get the full guarantee. The noise grows in proportion.")
        .Set("bins", Whole(2, PersonPrivacy.CountMax), o => o.Bins,
            "The number of equal intervals in the histograms of describe, and in a kaplan-meier analysis without a grid.");

    public static SettingSection<FederationOptions> Section { get; } = new SettingSection<FederationOptions>()
        .Several(
            (root, o) => o with { PersonPrivacy = Read(root) },
            (o, isIdentity) => o.PersonPrivacy is { } own ? new JsonObject { [Name] = Inner.Write(own, None, isIdentity) } : [],
            () => [new SettingEntry(Name,
                "Differential privacy for each person in a model or an analysis (docs/PRIVACY.md).", "", "",
                Inner.Describe(None))])
        .In(TheRun).Protects();

    /// <summary>Adds the settings to a run's plan, and checks that the plan can honour them.</summary>
    public static StudyOptions Apply(ConfigSection root, StudyOptions options)
    {
        if (options.PersonPrivacy is not { } privacy)
        {
            return options;
        }

        StudyPlan plan = options.Plan with { Privacy = privacy with { Seed = options.Seed } };

        // Sites repeat their stored answers to the same plan. Another random seed would also redraw the test rows.
        plan = options.Predecessor is not null && plan.TrainsModel ? plan.With("successor", options.Name) : plan;
        options = options with { Plan = plan };
        try
        {
            // A method that is not installed here is checked by the seed node and the sites.
            _ = plan.Analyses.All(each => options.Methods.Find(each.Kind) is not null) ? options.PrivateStudy() : null;
            return options;
        }
        catch (AnalysisException error)
        {
            throw root.Error(Name, error.Setting is { } setting ? $"{setting}: {error.Message}" : error.Message);
        }
    }

    private static SettingType<int> CreateColluders()
    {
        SettingType<int?> stated = Whole().Or("all", PersonPrivacy.ColludersDefault);
        static int? ToStated(int count) => count == PersonPrivacy.AllSites ? null : count;
        return new(
            stated.Words, (section, name, usual) => stated.Read(section, name, ToStated(usual)) ?? PersonPrivacy.AllSites,
            count => stated.Json(ToStated(count)), count => stated.Text(ToStated(count)));
    }

    private static PersonPrivacy? Read(ConfigSection root) =>
        Inner.Read(root.Section(Name), None) is var read && read.Epsilon > 0 ? read
        : Inner.Write(read, None, isIdentity: true).Count == 0 ? null
        : throw root.Error(
            Name, $"without an epsilon, the results would be exact. Add {Name}.epsilon = 1, or remove the section.");

    private static IReadOnlyList<double> ReadBounds(ConfigSection section, string path) =>
        section.Doubles(path) is var bounds && PersonPrivacy.AreBounds(bounds) ? bounds
        : throw section.Error(path, "expected a lower and a higher number between -1e15 and 1e15, for example [18, 100].");
}

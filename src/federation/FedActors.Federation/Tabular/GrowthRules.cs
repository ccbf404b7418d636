namespace FedActors.Federation.Tabular;

/// <summary>Decides which of a site's new classes and categories a running model gains. See decision record 50.</summary>
/// <param name="schema">The schema in force.</param>
/// <param name="last">The run's last record; null before the first.</param>
internal sealed class GrowthRules(FederationOptions run, Schema schema, RoundRecord? last)
{
    /// <summary>The most words that a run gains from all sites together, and the most characters in one.</summary>
    public const int WordsMax = 100, WordLengthMax = 200;

    public const string OtherSpellings = "they may be other spellings of known ones";
    public const string ThirdAnswer = "a column of yes and no cannot gain a third value";
    public const string MasksHideNothing = "masks do not hide what only one site adds to a model";

    public const string PermissionAdvice = "To allow that, the site adds the line "
        + "`node.policy.permissions = [new-categories]` to its node.conf, with any earlier permissions, and restarts";

    // With fewer rounds, a model cannot learn a class.
    private const int RoundsLeftMin = 10;

    private string SpellingAdvice =>
        $"If so, the site maps them with {Section}.spellings; if not, it lists all its values in {Declaration}";

    private string Section => schema.Picture is null ? "data.csv" : "data.pictures";

    private string Declaration => schema.Picture is null ? "data.csv.categories" : "data.pictures.classes";

    /// <summary>Returns the command that trains again with a site that the run could not take in.</summary>
    public static string AdviseRestart(FederationOptions run, string site)
    {
        if (run.Model is { IsKnownToSites: false, From: null })
        {
            return $"To train again with that site: `fedactors resume --run {run.Name} --with {site}`";
        }

        // Only the operator's machine can create the initial model of a user's network.
        string label = run.Data.RequestForSites.Label is { } name ? $" --label \"{name}\"" : "";
        string model = run.Model.Code?.Name ?? (run.Model.IsKnownToSites ? "FILE" : SettingType.Kebab(run.Model.Kind));
        string regression = run.Data.RequestForSites.Regression == true ? " --regression" : "";
        string masks = run.Run.Encryption is null ? "" : " --masks";
        return $"To train a wider model with that site: `fedactors start{label} --model {model}{regression}{masks}`";
    }

    public static bool IsPrintable(string? word) =>
        word is { Length: <= WordLengthMax } && !string.IsNullOrWhiteSpace(word) && !word.Any(char.IsControl);

    public GrowthVerdict Decide(string site, WordOffer offer)
    {
        GrowthVerdict Refuse(string reason, string? advice = null) =>
            new([], new(site, reason, advice ?? AdviseRestart(run, site)));

        string? obstacle = FindObstacle();
        if (offer.HasUndeclaredClass)
        {
            return Refuse(obstacle ?? "the site does not disclose them",
                $"The site must list its classes in {Declaration}, which discloses them. {AdviseRestart(run, site)}");
        }

        // A site that only has to correct a spelling should not be asked for a permission.
        if (offer is { LacksPermission: true, SeemsMisspelt: true })
        {
            return Refuse(OtherSpellings, SpellingAdvice);
        }

        // A new run needs the words in advance only if its file lists the others.
        if (offer.LacksPermission && (obstacle is null || run.Data.Schema is not null))
        {
            return Refuse(MasksHideNothing, PermissionAdvice);
        }

        if (offer.NewWords.Count > WordsMax || !offer.NewWords.All(IsWellFormed))
        {
            return Refuse($"a run gains at most {WordsMax} of them, each a printable text of at most {WordLengthMax} characters");
        }

        NewWord[] words = [.. offer.NewWords.Where(word => !WordOffer.IsKnown(FindColumn(word)!, schema, word.Word))
            .DistinctBy(word => (word.Column, CategoryKey.Of(word.Word)))];
        if (words.Length == 0 && !offer.LacksPermission)
        {
            return new GrowthVerdict([]);
        }

        if (words.Select(word => QuestionSpelling(word, offer)).FirstOrDefault(doubt => doubt is not null) is { } question)
        {
            return Refuse(OtherSpellings, SpellingAdvice) with { Question = question };
        }

        if (words.Length + (last?.Added?.Count ?? 0) > WordsMax)
        {
            obstacle ??= $"a run gains at most {WordsMax} of them";
        }

        // A site cannot train without its classes, so its categories alone would be of no use.
        obstacle ??= words.Any(word => word.Column is null) ? FindObstacleToClasses(offer) : null;
        NewWord[] possible = [.. words.Where(word => word.Column is null || FindObstacleToCategory(word) is null)];
        return obstacle is null && possible.Length > 0 ? new GrowthVerdict(possible)
            : Refuse(obstacle ?? FindObstacleToCategory(words[0])!) with { ForRestart = words };
    }

    private string? FindObstacle() => run switch
    {
        { Run: not { Privacy: null, Local.ExamplePrivacy: null } } => "a private run must declare them beforehand",
        { Model.IsKnownToSites: true } => "only built-in models can grow",
        { Model: not { From: null, Trained: [] } } => "a model that is loaded from a file or partly frozen cannot grow",
        { Data.AgreedSchema: null } => "data.schema lists those of the run",
        { Run.Automatic: null } => "a model grows only in automatic training",
        { Run: not { Local.Strategy: null, Versions: null } } => "a model cannot grow with this strategy or mode",
        { Validation: not null } => "a cross-validated model cannot grow",
        _ when last?.CentresBehind is not null => "a model cannot grow while regions take part",
        _ when run.Run.RoundsMax - last?.Round.Value < RoundsLeftMin => $"fewer than {RoundsLeftMin} rounds were left",
        _ => null,
    };

    private string? FindObstacleToClasses(WordOffer offer) => run switch
    {
        { Model.Kind: ModelKind.Logistic } => "model.kind = logistic has only two classes",
        { Data: { Schema.Label.IsClass: true, HasOpenClasses: false } } => "data.schema lists the run's classes",
        _ when offer.HasApprovedClasses => "the site has approved only the classes in data.schema",
        _ => null,
    };

    private string? FindObstacleToCategory(NewWord word)
    {
        if (run.Data.Schema is { IsPart: false })
        {
            return "data.schema lists the run's categories";
        }

        // The other sites may write such a column as 0 and 1, which an ordinary category would not match.
        return FindColumn(word)!.Kind == ColumnKind.YesNo ? ThirdAnswer : null;
    }

    private string? QuestionSpelling(NewWord word, WordOffer offer)
    {
        if (word.IsDeclared)
        {
            return null;
        }

        if (WordOffer.FindOtherSpelling(schema, word) is { } near)
        {
            return $"Is {word} a misspelling of \"{near}\"?";
        }

        return offer.ReplacesClasses && word.Column is null
            ? $"Is {word} another name for one of {Quote.List(FindColumn(word)!.Categories)}?" : null;
    }

    private bool IsWellFormed(NewWord? word) => IsPrintable(word?.Word) && FindColumn(word!) is { HasCategories: true };

    private SchemaColumn? FindColumn(NewWord word) => WordOffer.FindColumn(schema, word);
}

/// <param name="Accepted">The words to add now.</param>
/// <param name="Refusal">Null unless the model cannot gain any of the site's new words.</param>
internal sealed record GrowthVerdict(IReadOnlyList<NewWord> Accepted, Finding.WordsLeftOut? Refusal = null)
{
    /// <summary>Names a probable misspelling, for the site and the seed node's log.</summary>
    public string? Question { get; init; }

    /// <summary>The refused words that a new run should have; null if there are none.</summary>
    public IReadOnlyList<NewWord>? ForRestart { get; init; }

    public string? Explain() => Refusal is null ? null : $"{Refusal.Describe()} {Question}".TrimEnd();
}

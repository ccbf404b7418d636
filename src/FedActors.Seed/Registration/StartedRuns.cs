namespace FedActors.Seed.Registration;

/// <summary>Runs that operators have started by command. They are kept in the store, so that any leader can find them.</summary>
internal static class StartedRuns
{
    /// <summary>Validates the settings of a run that an operator starts, and returns its completed options.</summary>
    /// <exception cref="MalformedInputException">The settings are invalid.</exception>
    /// <param name="mayStartFrom">Limits <c>model.from</c> to some stored models; null to allow any.</param>
    /// <param name="strategies">The strategies that this seed node has installed; null for the built-in ones.</param>
    public static FederationOptions Check(
        FederationReader reader, IBlobStore blobs, string settings, string by, ILogger? log = null,
        Func<Sha256Digest, bool>? mayStartFrom = null, StrategyCatalogue? strategies = null)
    {
        FederationOptions options = WithWeights(blobs, () => ReadSubmitted(reader, settings, log, mayStartFrom, strategies));
        string? flaw = options.Data.IsOfFiles
            ? $"data.source = {options.Data.Source.ToString().ToLowerInvariant()} refers to files, which seed nodes do not "
                + "have. Set data.source = declared, so that each node reads its own data."
            : SubRuns.FromName(options.Name) is not null
            ? $"the name {options.Name} has a form that is reserved for the internal runs that compute column sums or scores; "
                + "give this run another name."
            : options.Model is { CodeFile: not null, PreparedWith: { } made } && made != PreparedCode.DigestOfInputs(options)
            ? "its code and initial model were prepared for another file, class, model.settings, model.arguments or model.files, "
                + "or for a Flower app's other rounds or noise. Restore them, or submit the run with `fedactors start`."
            : null;
        if (flaw is not null)
        {
            throw new MalformedInputException("the run", flaw);
        }

        ModelOptions model = options.Model.WithCode(options.Model.Code) with { PreparedWith = null };
        options = options with { Run = options.Run with { StartedBy = by }, Model = model };

        // Reject invalid settings now instead of when the run reaches the front of the queue.
        if (options.Model.Code is { Archive: not null } code
            && (code.ArchiveDigest is not { } archive || mayStartFrom?.Invoke(archive) == false || blobs.Find(archive) is null))
        {
            throw new MalformedInputException(
                "model.named-code", "none of your runs or uploads has this code. Submit the run with `fedactors start`.");
        }

        if (!options.Kind.TrainsInRounds)
        {
            return options;
        }

        if (options.Model.IsShapeOnly)
        {
            return options.SitesAgreeOnColumns ? options
                : throw new MalformedInputException("model.shape-only", "the sites of this run do not agree on columns.");
        }

        ModelSize.Require(options);
        return options;
    }

    public static RegisteredRun Registration(FederationOptions run) =>
        new(run.Name, run.Configuration, EffectiveConfiguration.Json(run), default, RunWish.Run, default);

    public static RunRecord RecordOf(FederationOptions run, SiteRoster roster, Instant now) =>
        new(run.Name, KindOf(run))
        {
            Owner = run.Run.StartedBy, Project = run.Project, Since = now, SitesAtSubmission = roster.Valid.Count(),
            Link = run.Link,
        };

    public static RunKind KindOf(FederationOptions? run) => run?.Kind ?? RunKind.Training;

    /// <summary>Returns the options that stand in for settings that this release cannot read.</summary>
    public static FederationOptions Unreadable(string run) =>
        FederationSettings.Defaults with { Name = run, Run = FederationSettings.Defaults.Run with { RunId = run } };

    /// <summary>The options of a started run.</summary>
    /// <exception cref="MalformedInputException">This release cannot read the run's settings.</exception>
    public static FederationOptions OptionsOf(FederationReader reader, FederationStore store, string run) => OptionsOf(
        reader, store, store.Runs.Find(run) ?? throw new MalformedInputException($"run {run}", "the run is not in the store."));

    /// <inheritdoc cref="OptionsOf(FederationReader, FederationStore, string)"/>
    public static FederationOptions OptionsOf(FederationReader reader, FederationStore store, RegisteredRun run) =>
        WithWeights(store.Blobs, () => reader.ReadStored(run));

    /// <summary>The options for leading a started run, with the strategies and methods of the seed node's own options.</summary>
    /// <exception cref="MalformedInputException">The settings cannot be read, or the strategy is not installed.</exception>
    public static FederationOptions ReadToLead(FederationStore store, RegisteredRun run, FederationOptions own) =>
        WithWeights(store.Blobs, () => own.Reader.ReadStored(run, own.Strategy.Catalogue)) with { Methods = own.Methods };

    /// <summary>The section is not local, so reading it reaches nothing outside the text.</summary>
    private static FederationOptions ReadSubmitted(
        FederationReader reader, string settings, ILogger? log, Func<Sha256Digest, bool>? mayStartFrom,
        StrategyCatalogue? strategies)
    {
        var root = new ConfigSection(HoconDocument.ParseText(settings, "the run's configuration"));
        FederationOptions options = reader.ReadAlone(root, strategies);
        if (options.Model.From?.Digest is { } first && mayStartFrom?.Invoke(first) == false)
        {
            throw root.Error("model.from", "none of your runs or uploads has these weights. Name the file that has them.");
        }

        // Whoever may fetch a run's models may also fetch the stored weights that this setting names.
        if (options.Model.Whole is not null)
        {
            throw root.Error("model.whole", "only seed nodes write this setting. Remove it; model.from sets initial weights.");
        }

        // The start command sends the fully resolved configuration, so also accept settings that occur only in stored runs.
        IneffectiveSetting[] ineffective = IneffectiveSettings.In(SettingPlace.Start | SettingPlace.Store, root, options);
        IneffectiveSetting.RequireProtections(ineffective);

        // Do not warn about each aggregation rule's attacker count: it is derived from the cohort and was not written by the user.
        log?.Warn(ineffective.Where(setting => !setting.Path.EndsWith(".attackers", StringComparison.Ordinal)));
        return options;
    }

    /// <summary>Reads a run's options, and locates its initial weights in the store.</summary>
    private static FederationOptions WithWeights(IBlobStore blobs, Func<FederationOptions> read)
    {
        try
        {
            FederationOptions options = read();
            return options with { Model = options.Model with { From = options.Model.From?.In(blobs.Find) } };
        }
        catch (HoconException error)
        {
            throw new MalformedInputException($"{error.Origin}", error.Message[$"{error.Origin}: ".Length..]);
        }
    }
}

namespace FedActors.Sites.Terms;

/// <summary>
/// What a run requests from its sites and what it guarantees them. A site accepts or declines this description before
/// disclosing anything about its data.
/// </summary>
internal sealed record RunDescription(string Run, DataRequest Data, RunMethod Method, RunProtection Protection)
{
    /// <summary>The operator who started the run; null for the run defined in the seed nodes' configuration.</summary>
    public string? RequestedBy { get; init; }

    /// <summary>The <see cref="SignedRequest"/> of a run that has a project; otherwise null.</summary>
    public string? Signed { get; init; }

    /// <summary>The run's <c>description</c> setting.</summary>
    public string? Purpose { get; init; }

    /// <summary>The full or partial schema from the run file; null if the file has none.</summary>
    [JsonConverter(typeof(PartialSchemaConverter))]
    public Schema? Schema { get; init; }

    /// <summary>Whether sites describe their columns and add up column statistics before the first round.</summary>
    public bool AgreesOnColumns { get; init; }

    /// <summary>The analyses that the run computes instead of training; null if it trains or evaluates a model.</summary>
    [JsonConverter(typeof(StudyPlanConverter))]
    public StudyPlan? Study { get; init; }

    /// <summary>
    /// The sites of a run of analyses, sorted by ordinal comparison; null if any site that accepts the run may take part.
    /// </summary>
    public IReadOnlyList<string>? Sites { get; init; }

    /// <summary>The folds for cross-validation before the final training; null if the run has none.</summary>
    public FoldTerms? Validation { get; init; }

    /// <summary>The run whose model this one must beat, or null. It travels beside the description, in the brief.</summary>
    [JsonIgnore]
    public string? Predecessor { get; init; }

    public static RunDescription Of(FederationOptions options)
    {
        (RunOptions run, StudyPlan? plan) = (options.Run, (options as StudyOptions)?.Plan);

        // The study plan already describes the model. The model kind of boosted trees is not sent, because nodes of earlier
        // releases could not read it.
        var method = new RunMethod(
            ModelTerms.Of(plan is null ? options.Model : new ModelOptions()),
                run.IsEvaluation ? EvaluationOnly.Terms.Name : options.Strategy.Name, run.RoundsMax,
            run.Local.Epochs, run.Local.BatchSize, run.Local.GradientOnly)
        {
            Script = ScriptInputs.Of(options.Model),
            Code = options.Model.Code is { Archive: not null, LoadsData: null } brought
                ? brought with { LoadsData = options.Data.Source == DataSource.None } : options.Model.Code,
            BestBy = run.Local.Measure?.Name(),
            WantsMetrics = run.Local.WantsMetrics,
            Automatic = run.Local.Automatic,
        };
        return new RunDescription(options.Name, options.Data.RequestForSites, method, RunProtection.Of(options))
        {
            RequestedBy = run.StartedBy,
            Signed = options.SignedRequest,
            Predecessor = options.Predecessor,
            Purpose = options.Description.Length > 0 ? options.Description : null,
            Schema = options.Data.Schema,
            AgreesOnColumns = options.SitesAgreeOnColumns,
            Study = plan,
            Sites = options.RequiredSites is [] ? null : [.. options.RequiredSites.Order(StringComparer.Ordinal)],
            Validation = plan is null && options.Validation is { Folds: var folds } ? new FoldTerms(folds, options.Seed) : null,
        };
    }

    /// <summary>Describes a study that promises its sites this many of them.</summary>
    public static RunDescription OfStudy(StudyOptions options, int sites) => Of((options with
    {
        Run = options.Run with { CohortSize = sites, UploadsMin = sites, MembersMin = sites, SelectsAll = false },
    }).ForStudyOf(sites));

    public Sha256Digest Digest() => Sha256Digest.Of(JsonSerializer.SerializeToUtf8Bytes(this, AgreementJson.Default.RunDescription));

    /// <summary>Covers the table of columns too. A site reviews the run again if this digest changes.</summary>
    public Sha256Digest DigestWithTable() =>
        Data.Table is null ? Digest() : Sha256Digest.Of(Encoding.UTF8.GetBytes($"{Digest()}{WriteTable()}"));

    public RunDescription ReadBy(ColumnTable? table) => this with { Data = Data with { Table = table } };

    /// <summary>
    /// Whether the name identifies this run or one of its sub-runs for column statistics, folds or test scores.
    /// </summary>
    public bool Covers(string run) => run == Run || SumsRun.RunOf(run) == Run || ScoresRun.Of(run)?.Run == Run
        || (ValidationRuns.Of(run) is var (main, fold, _) && main == Run && (fold ?? 0) < Validation?.Count);

    /// <summary>Whether this description allows a run of analyses with the given sites.</summary>
    public bool Admits(IReadOnlyList<string> sites) =>
        sites.Count >= Protection.UploadsMin && Sites?.SequenceEqual(sites) != false;

    /// <summary>Whether the seed node may announce a core for this run, instead of fixed sites.</summary>
    public bool AllowsCore() => Study is { TrainsModel: true, Validation: null } && Sites is null;

    /// <summary>Identifies what the run asks of the sites' data. Equal questions give equal columns and classes.</summary>
    public Sha256Digest DataDigest() => Sha256Digest.Of(Encoding.UTF8.GetBytes(
        JsonSerializer.Serialize(Data, AgreementJson.Default.DataRequest) + (Schema is null ? "" : SchemaJson.Write(Schema))
        + WriteTable()));

    public ProtectionOffer Offer() => Method.IsEvaluation ? ProtectionOffer.NoUpdates
        : new(Protection.Cohort, Method.Rounds, Protection.ClipNorm, Protection.Privacy,
            Protection.IsMasked ? Protection.Masks : null);

    /// <summary>
    /// Returns a clause that explains how a training task falls short of <see cref="Offer"/>, or null if it does not. Unlike
    /// <see cref="Violation"/>, it lets an operator change the quorum and the number of rounds.
    /// </summary>
    public string? Shortfall(ClientMessage.TrainTask task) => task switch
    {
        _ when Method.IsEvaluation =>
            EvaluationOnly.IsAskedBy(task.Local) ? null : "it asks for training in an evaluation-only run",
        { HidesUpdate: false, IsKept: false } when Protection.IsMasked => "it asks for an unmasked answer",
        _ => (Protection with { UploadsMin = 0, Masks = null })
            .Violation(task, task.Terms ?? new RunTerms(Run, 0, 0, null, default)),
    };

    /// <summary>Returns a clause that explains how a task violates this description, or null if it complies.</summary>
    /// <param name="hasCore">Whether the site has accepted a core, which replaces the promised number of sites.</param>
    public string? Violation(ClientMessage.TrainTask task, bool hasCore = false)
    {
        if (task.Terms is not { } terms || !Covers(terms.RunId))
        {
            return $"it belongs to {(task.Terms is null ? "an unnamed run" : $"run {task.Terms.RunId}")}";
        }

        if (Protection.IsMasked && task is { HidesUpdate: false, IsKept: false })
        {
            return "it asks for an unmasked answer";
        }

        if (Study is not null)
        {
            return task.Query switch
            {
                null => "it asks for training in an analysis run",
                _ when hasCore || terms.UploadsMin >= Protection.UploadsMin => null,
                _ => $"its sum may cover as few as {terms.UploadsMin} sites",
            };
        }

        return terms.RunId == Run || ValidationRuns.Of(terms.RunId)?.Fold is not null
            ? Method.Violation(task) ?? Protection.Violation(task, terms) : null;
    }

    private string WriteTable() =>
        Data.Table is null ? "" : JsonSerializer.Serialize(Data.Table, AgreementJson.Default.ColumnTable);
}

/// <summary>The model that a run trains and the amount of work per site.</summary>
/// <param name="SendsGradients">Whether each site sends a single gradient instead of training locally.</param>
internal sealed record RunMethod(ModelTerms Model, string Strategy, int Rounds, int Epochs, int BatchSize, bool SendsGradients)
{
    /// <summary>The metric that sites report in each round for <c>run.best-by</c>; null for none.</summary>
    public string? BestBy { get; init; }

    [JsonIgnore]
    public bool IsEvaluation => Strategy == EvaluationOnly.Terms.Name;

    /// <summary>Whether a site's script evaluates each round's model on its test data, and reports named metrics.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool WantsMetrics { get; init; }

    /// <summary>The inputs that the run passes to the site's script; null if there are none.</summary>
    public ScriptInputs? Script { get; init; }

    /// <summary>The script or assembly that the sites must train with; null if each may use its own.</summary>
    public RunCode? Code { get; init; }

    /// <summary>What automatic training may ask for. The epochs are then a bound. Null with manual settings.</summary>
    public AutomaticTask? Automatic { get; init; }

    /// <inheritdoc cref="RunDescription.Violation"/>
    public string? Violation(ClientMessage.TrainTask task)
    {
        LocalTraining local = task.Local;
        return task.Key.Round.Value > Rounds ? $"it is for round {task.Key.Round}, but the run has only {Rounds} rounds"
            : IsEvaluation && !EvaluationOnly.IsAskedBy(local) ? "it asks for training in an evaluation-only run"
            : local.Strategy is { } strategy && strategy.Name != Strategy ? $"it uses the strategy {strategy.Name}"
            : local.GradientOnly != SendsGradients ? $"it asks for {(local.GradientOnly ? "a gradient" : "local training")}"
            : local.Epochs > Epochs || local.BatchSize != BatchSize ? $"it asks for {local.Epochs} epochs in batches of {local.BatchSize}"
            : local.Measure is { } measure && measure.Name() != BestBy ? $"it asks for the {measure.Name()} on the test rows"
            : local.Automatic?.Validates == true && Automatic?.Validates != true ? "it asks for the loss on validation rows"
            : local.WantsMetrics && !WantsMetrics ? "it asks the script to evaluate each round's model"
            : null;
    }
}

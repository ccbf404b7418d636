namespace FedActors.Seed.Runs;

/// <summary>
/// A run's shared state in the store: its configuration and its desired state. This seed node's configuration must match the
/// stored one.
/// </summary>
/// <param name="openModels">Opens the run's model store, using the registry's state at the time of the call.</param>
/// <param name="hasRounds">Whether the run has a committed round.</param>
/// <param name="keepWhole">Stores the complete initial model. Used if only part of the model is trained.</param>
internal sealed class RunInStore(
    IRunRegistry registry, FederationOptions options, SeedTask task, Func<IModelStore> openModels, SeedIncarnation self, Epoch epoch, Func<bool> hasRounds,
    Func<TensorFile, Sha256Digest>? keepWhole = null)
{
    private (Sha256Digest Digest, ModelVector Model)? _drawn;

    /// <summary>
    /// Registers the run if it is new. If no round is committed yet, the stored configuration is replaced, so that a mistake
    /// can be fixed by restarting the seed nodes.
    /// </summary>
    /// <returns>The run's desired state.</returns>
    /// <exception cref="MalformedInputException">
    /// The run has rounds that were committed with a different configuration.
    /// </exception>
    public RunWish Open()
    {
        // The initial model may be large, so it is generated only for a new run.
        RegisteredRun known = Find() ?? registry.Open(Describe());
        if ((known.Configuration != options.Configuration || !known.HasBegun || !ReadsTablesAlike(known)) && !hasRounds())
        {
            known = registry.Correct(Describe(), self, epoch);
        }

        return known.Configuration == options.Configuration ? known.Wish : throw new MalformedInputException(
            $"run {options.Run.RunId}",
            "this seed node does not lead, because the run has begun with other settings: "
            + $"{ChangedSettings.Between(known, options)}. To resume it, restore those settings; to start again with the new "
            + "ones, give the run another name.");
    }

    /// <summary>
    /// Returns the initial model that the run's first leader stored. A regenerated model might not be bit-identical, because
    /// another machine may round differently.
    /// </summary>
    /// <exception cref="MalformedInputException">
    /// The model is not in the store, and regenerating it gives different weights.
    /// </exception>
    public ModelVector InitialModel(IModelStore models)
    {
        Sha256Digest digest = Find()?.InitialModel ?? throw new InvariantBrokenException($"Run {options.Run.RunId} has a leader "
            + "but is not registered.");
        if (_drawn is { } own && own.Digest == digest)
        {
            // Reuse the model that was just stored; reading it back would double the memory use.
            _drawn = null;
            return own.Model;
        }

        if (models.Find(digest) is { } stored)
        {
            return stored;
        }

        ModelVector drawn = task.InitialModel();
        Sha256Digest found = ModelFile.Digest(drawn);
        return found == digest ? drawn : throw new MalformedInputException(
            $"run {options.Run.RunId}",
            $"the run began with the model {digest.Short}, which is no longer in the store, and this seed node generates a "
            + $"different initial model ({found.Short}). Restore the store's models, or start the run under another name.");
    }

    /// <summary>Records the parent run's initial model if it differs from the model that this seed node generated.</summary>
    public void BeginWith(Sha256Digest model)
    {
        if (Find() is { } known && known.InitialModel != model)
        {
            registry.Correct(known with { InitialModel = model }, self, epoch);
        }
    }

    /// <summary>
    /// Whether the stored schema equals the agreed schema. Before the first round, sites may agree on a new schema after one
    /// site has corrected its table.
    /// </summary>
    private bool ReadsTablesAlike(RegisteredRun known) => options.Data.AgreedSchema is not { } agreed
        || (options.Reader.FindStored(known) is { } begun && RunCard.Describe(begun).Schema is { } stored
            && SchemaJson.Write(stored) == SchemaJson.Write(agreed));

    /// <summary>
    /// Stores the initial model and builds the run's registration record. The model is stored first, so that a crash in between
    /// leaves the run unregistered.
    /// </summary>
    private RegisteredRun Describe()
    {
        ModelVector drawn = task.InitialModel();
        Sha256Digest digest = openModels().Put(drawn);
        _drawn = (digest, drawn);
        FederationOptions noted = task.Whole is { } whole && keepWhole is not null ? options with { Model = options.Model with { Whole = $"{keepWhole(whole())}" } } : options;
        return new RegisteredRun(options.Run.RunId, options.Configuration, EffectiveConfiguration.Json(noted), digest, RunWish.Run, default);
    }

    private RegisteredRun? Find() => registry is SqlRuns indexed ? indexed.Find(options.Run.RunId)
        : registry.All().FirstOrDefault(run => run.RunId == options.Run.RunId);
}

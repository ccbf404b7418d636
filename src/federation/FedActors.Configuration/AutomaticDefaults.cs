namespace FedActors.Configuration;

/// <summary>
/// The defaults of a run on real data, however it is described: automatic training, automatic compression and the shared split.
/// Each yields to the stated settings that exclude it. A file with generated or published data is an experiment, and gets none.
/// </summary>
internal static class AutomaticDefaults
{
    private const string Compression = "compression.automatic";

    public static bool AppliesTo(FederationOptions run) => !run.DrawsUpdates
        && (run.Data.IsTable || run.Data.Source is DataSource.Declared or DataSource.None or DataSource.Pictures);

    /// <summary>Whether the file leaves a setting to its default. Written options omit a choice only if it is off.</summary>
    public static bool IsOpen(ConfigSection root, FederationOptions stated, string path) =>
        AppliesTo(stated) && !stated.IsAsStated && !root.HasValue(path)
        && (root.IsStated(path) || !EffectiveConfiguration.HasWritten(root.Section("data")));

    public static T Add<T>(ConfigSection root, T stated)
        where T : FederationOptions
    {
        bool trains = IsOpen(root, stated, "training.automatic") && CanBeAutomatic(stated);
        bool compresses = IsOpen(root, stated, Compression) && CanCompress(root, stated);
        return AddCount(root, AddSplit(root, stated)) with
        {
            IsAutomatic = stated.IsAutomatic || trains,
            Run = stated.Run with { AutomaticCompression = stated.Run.AutomaticCompression || compresses },
        };
    }

    /// <summary>A private run's split is part of its guarantee, so it stays.</summary>
    public static T AddSplit<T>(ConfigSection root, T stated)
        where T : FederationOptions
    {
        bool isPrivate = stated is not { PersonPrivacy: null, Run: { Privacy: null, Local.ExamplePrivacy: null } };
        bool readsTables = stated.Data.IsTable || stated is { Data.Source: DataSource.Declared, Model.IsBuiltInNetwork: false };
        return IsOpen(root, stated, "data.split") && readsTables && !isPrivate
            ? stated with { Data = stated.Data with { Split = SplitKind.Shared } }
            : stated;
    }

    /// <summary>Has the sites count the people behind a complete schema. An initial model brings its own counts.</summary>
    private static T AddCount<T>(ConfigSection root, T stated)
        where T : FederationOptions
    {
        bool isNew = !stated.IsAsStated && !EffectiveConfiguration.HasWritten(root.Section("data"));
        if (!isNew || stated is not { Data.Schema: { IsScaled: true } schema, Model.From: null, Run.RoundsMax: > 0 })
        {
            return stated;
        }

        T counted = stated with { Data = stated.Data with { Schema = schema with { IsUncounted = true, Scarce = null } } };
        return counted.SitesAgreeOnColumns ? counted : stated;
    }

    /// <summary>
    /// A client of another framework keeps the plain averaging that it was written for. What automatic training does with a
    /// strategy depends on the strategy, so that must be at hand.
    /// </summary>
    public static bool CanBeAutomatic(FederationOptions run) =>
        !run.Model.IsAdapted && run.Strategy.Create(run.Run.Local) is not RemoteStrategy;

    public static bool CanCompress(ConfigSection root, FederationOptions run) =>
        run.Run is { AllowsAutomaticCompression: true, RoundsMax: > 0 }
        && (!root.HasValue("compression") || root.IsStated(Compression));
}

namespace FedActors.Storage.Audit;

/// <summary>
/// Looks up a run's settings by epoch. The settings of a run without a committed round can be corrected, but the charges of its
/// earlier attempts remain in the ledger.
/// </summary>
/// <param name="registered">The registered runs by name.</param>
/// <param name="present">The runs' current settings.</param>
/// <param name="settingsOf">Parses a run's earlier settings.</param>
internal sealed class SettingsByEpoch(
    IRunRegistry runs, IReadOnlyDictionary<string, RegisteredRun> registered, IReadOnlyDictionary<string, StoredSettings> present, Func<RegisteredRun, StoredSettings> settingsOf)
{
    private readonly Dictionary<string, (Epoch Until, RunOptions? Options)[]> _known = [];

    /// <summary>Returns the settings that the aggregator used in the given epoch, or null if they are unknown.</summary>
    public RunOptions? Of(string runId, Epoch epoch)
    {
        if (!registered.TryGetValue(runId, out RegisteredRun? run))
        {
            return null;
        }

        if (!_known.TryGetValue(runId, out (Epoch Until, RunOptions? Options)[]? known))
        {
            _known[runId] = known =
            [
                .. runs.Earlier(runId).Select(earlier => (earlier.Until, settingsOf(run with { Settings = earlier.Settings }).Options)),
                (new Epoch(long.MaxValue), present[runId].Options),
            ];
        }

        return known.First(settings => epoch.CompareTo(settings.Until) < 0).Options;
    }
}

/// <summary>A run's stored settings, parsed by the caller.</summary>
/// <param name="Configuration">The configuration digest of the settings.</param>
/// <param name="Options">The aggregator's options; null if the settings cannot be parsed.</param>
internal sealed record StoredSettings(Sha256Digest Configuration, RunOptions? Options);

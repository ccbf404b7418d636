using System.Text.Json.Nodes;
using FedActors.Hocon;
using FedActors.Learning.Sandbox;

namespace FedActors.Sites.Guards;

/// <summary>
/// Reads the node's file again, so that a changed policy or data setting applies to later runs without a restart. A run keeps
/// the settings under which the site has accepted it. Thread-safe.
/// </summary>
internal sealed class SettingsWatch(SiteContext site, ILogger log)
{
    private const string Applies = "; the new settings apply to later runs";

    private static readonly string[] Reloadable = ["data", "node.policy", "node.example-privacy", "node.data-sets"];

    private readonly Lock _gate = new();
    private readonly NodeOptions _started = site.Options;
    private readonly JsonNode? _first = site.Options.Origin is { } origin ? ToJson(origin.First) : null;
    private readonly SettingChangeLog _changes = new(site.Options, log);

    // The addresses whose runs use the ledgers.
    private readonly HashSet<string> _holding = [];

    // The last valid file, and the last that was taken over. They differ while a change waits for the active runs.
    private JsonNode? _seen, _applied;
    private string? _failure;

    /// <summary>Logs what has changed since the node last ran, and returns a watch for further changes.</summary>
    public static SettingsWatch Start(SiteContext site, ILogger log)
    {
        var watch = new SettingsWatch(site, log);
        watch._changes.LogChangesSinceLastRun();
        return watch;
    }

    /// <summary>Takes over a changed file if that is possible now.</summary>
    /// <returns>Why the site cannot review a run at present, or null.</returns>
    public RunRefusal? Refresh()
    {
        using Lock.Scope turn = _gate.EnterScope();
        try
        {
            RunRefusal? refusal = _started.Origin is { } origin ? Apply(origin) : null;
            _failure = null;
            return refusal;
        }
        catch (Exception error)
        {
            // A host program takes part in reading the settings, and may throw any type.
            string text = $"the node declines new runs until its settings are corrected: {error.Message.TrimEnd('.')}";
            if (text != _failure)
            {
                _failure = text;
                log.Event(LogLevel.Error, SettingChangeLog.Event, SafeText.Line(text));
            }

            return new(DeclineCause.Unavailable, "its node's settings are invalid; the site's log has the reason", text);
        }
    }

    /// <summary>Reviews a run under the present settings. An accepted run needs a <see cref="Release"/>.</summary>
    public SiteRun Review(string lane, string run, RunDescription? description, Func<SiteContext, SiteRun> examine)
    {
        SiteContext present;
        lock (_gate)
        {
            if (Refresh() is { } refusal)
            {
                return new(run, description, site.Options) { Refusal = refusal, Ledgers = site.Ledgers };
            }

            present = site with { };
            _holding.Add(lane);
        }

        SiteRun part = examine(present);
        if (part is not { IsReady: true, Refusal: null })
        {
            Release(lane);
        }

        return part;
    }

    public void Release(string lane) => _gate.Read(() => _holding.Remove(lane));

    private static JsonNode ToJson(ConfigSection root) => JsonNode.Parse(root.Value.ToCanonicalJson())!;

    /// <summary>Returns the paths of the settings that differ.</summary>
    private static IEnumerable<string> ListChanged(JsonNode? before, JsonNode? after, string path = "")
    {
        if (JsonNode.DeepEquals(before, after))
        {
            return [];
        }

        // Even an empty policy section has an effect.
        bool isEmptySection = (before, after) is (null, JsonObject { Count: 0 }) or (JsonObject { Count: 0 }, null);
        if (isEmptySection || before is not (JsonObject or null) || after is not (JsonObject or null))
        {
            return [path];
        }

        return new[] { before, after }.OfType<JsonObject>().SelectMany(section => section.Select(each => each.Key)).Distinct()
            .SelectMany(key => ListChanged(before?[key], after?[key], path is "" ? key : $"{path}.{key}"));
    }

    private static bool IsReloadable(string path) =>
        Reloadable.Any(section => $"{path}.".StartsWith($"{section}.", StringComparison.Ordinal));

    private bool PreparesNothing(NodeOptions node) =>
        RunData.DependsOnRun(node, site.HasTrainer) || RunData.AwaitsCode(node, site.HasTrainer);

    private RunRefusal? Apply(NodeOrigin origin)
    {
        ConfigSection root = origin.Load();
        JsonNode settings = ToJson(root);
        string[] edited = [.. ListChanged(_seen ?? _first, settings)], unapplied = [.. ListChanged(_applied ?? _first, settings)];
        if (edited is [] && unapplied is [])
        {
            return null;
        }

        // A node that prepares its task at the start keeps one session, and with it one policy, for all runs.
        NodeOptions fresh = origin.Read(root), next = TakeOver(fresh);
        bool canReload = PreparesNothing(_started) && PreparesNothing(next);
        string[] reloaded = canReload ? Array.FindAll(unapplied, IsReloadable) : [];
        bool keepsLedgers = SiteLedgers.CanShare(site.Options, next);
        bool mustWait = reloaded is not [] && !keepsLedgers && _holding.Count > 0;
        string[] restored = [.. edited.Except(ListChanged(_first, settings))];
        foreach (SettingChange change in _changes.TakeChanges(fresh, edited))
        {
            (LogLevel level, string effect) = (canReload && IsReloadable(change.Path)) switch
            {
                true when mustWait => (LogLevel.Information, ", so new runs wait until the active ones have ended"),
                true => (LogLevel.Information, Applies),
                false when restored.Contains(change.Path) => (LogLevel.Information, " back, and no longer needs a restart"),
                false => (LogLevel.Warning, ", but that takes effect only when the node restarts"),
            };
            _changes.Log(change, level, effect);
        }

        _seen = settings;
        if (mustWait)
        {
            const string Waits = "has a new threshold, budget or source of data, and will join after its active runs";
            return new(DeclineCause.Busy, $"it {Waits}", $"this node {Waits}");
        }

        if (reloaded is not [])
        {
            site.Options = next with { LedgerVersion = next.LedgerVersion + (keepsLedgers ? 0 : 1) };
            log.Warn([.. fresh.Ineffective.Except(_started.Ineffective)]);
        }

        foreach (string waited in reloaded.Except(edited))
        {
            _changes.Log(new SettingChange(waited), LogLevel.Information, Applies);
        }

        _applied = settings;
        return null;
    }

    /// <summary>Returns the node's settings with the parts of a changed file that need no restart.</summary>
    private NodeOptions TakeOver(NodeOptions fresh)
    {
        FederationOptions own = _started.Federation;
        SandboxOptions hidden = fresh.Federation.Trainer.Sandbox;
        SandboxOptions sandbox = own.Trainer.Sandbox with
        {
            Secrets = [.. own.Trainer.Sandbox.Secrets.Union(hidden.Secrets)],
            DataSets = hidden.DataSets, NamedDataSets = hidden.NamedDataSets,
        };
        return site.Options with
        {
            Rules = fresh.Rules, DataSets = fresh.DataSets, HasDefaultDataSet = fresh.HasDefaultDataSet,
            Ineffective = fresh.Ineffective,
            Federation = own with { Data = fresh.Federation.Data, Trainer = own.Trainer with { Sandbox = sandbox } },
        };
    }
}

using System.Text.Json.Nodes;
using FedActors.Hocon;
using FedActors.Learning.Sandbox;

namespace FedActors.Node.Admission;

/// <summary>
/// Reads the node's file again, so that a changed policy or data setting applies to later runs without a restart. A run keeps
/// the settings under which the site has accepted it. Thread-safe.
/// </summary>
internal sealed class SettingsWatch(SiteContext site, ILogger log)
{
    private const string Event = "settings";

    private static readonly string[] Reloadable = ["data", "node.policy", "node.example-privacy", "node.data-sets"];

    private readonly Lock _gate = new();
    private readonly NodeOptions _started = site.Options;
    private readonly JsonNode? _first = site.Options.Origin is { } origin ? ToJson(origin.First) : null;

    // The addresses whose runs use the ledgers.
    private readonly HashSet<string> _holding = [];
    private JsonNode? _applied;
    private string? _logged;

    /// <summary>Takes over a changed file if that is possible now.</summary>
    /// <returns>Why the site cannot review a run at present, or null.</returns>
    public RunRefusal? Refresh()
    {
        using Lock.Scope turn = _gate.EnterScope();
        try
        {
            return _started.Origin is { } origin ? Apply(origin) : null;
        }
        catch (Exception error)
        {
            // A host program takes part in reading the settings, and may throw any type.
            string text = $"the node declines new runs until its settings are corrected: {error.Message.TrimEnd('.')}";
            LogOnce(LogLevel.Error, text);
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

        if (before is not (JsonObject or null) || after is not (JsonObject or null))
        {
            return [path];
        }

        return new[] { before, after }.OfType<JsonObject>().SelectMany(section => section.Select(each => each.Key)).Distinct()
            .SelectMany(key => ListChanged(before?[key], after?[key], path is "" ? key : $"{path}.{key}"));
    }

    private static bool IsReloadable(string path) =>
        Reloadable.Any(section => $"{path}.".StartsWith($"{section}.", StringComparison.Ordinal));

    private RunRefusal? Apply(NodeOrigin origin)
    {
        ConfigSection root = origin.Load();
        JsonNode settings = ToJson(root);
        string[] changed = [.. ListChanged(_applied ?? _first, settings)];
        if (changed is [])
        {
            _logged = null;
            return null;
        }

        // A node that prepares its task at the start keeps one session, and with it one policy, for all runs.
        NodeOptions fresh = origin.Read(root), next = TakeOver(fresh);
        bool canReload = RunData.DependsOnRun(_started, site.HasTrainer) && RunData.DependsOnRun(next, site.HasTrainer);
        if (canReload && Array.FindAll(changed, IsReloadable) is [_, ..] reloaded)
        {
            string names = string.Join(", ", reloaded);
            bool keepsLedgers = SiteLedgers.CanShare(site.Options, next);
            if (!keepsLedgers && _holding.Count > 0)
            {
                const string Waits = "has a new threshold, budget or source of data, and will join after its active runs";
                LogOnce(LogLevel.Information, $"{names} changed, so new runs wait until the active ones have ended");
                return new(DeclineCause.Busy, $"it {Waits}", $"this node {Waits}");
            }

            site.Options = next with { LedgerVersion = next.LedgerVersion + (keepsLedgers ? 0 : 1) };
            LogOnce(LogLevel.Information, $"{names} changed; the new settings apply to later runs");
            log.Warn([.. fresh.Ineffective.Except(_started.Ineffective)]);
        }

        _applied = settings;
        if (ListChanged(_first, settings).Where(path => !canReload || !IsReloadable(path)).ToArray() is [_, ..] pending)
        {
            LogOnce(LogLevel.Warning, $"{string.Join(", ", pending)} changed, but that takes effect only when the node restarts");
        }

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
            Federation = own with { Data = fresh.Federation.Data, Trainer = own.Trainer with { Sandbox = sandbox } },
        };
    }

    private void LogOnce(LogLevel level, string text)
    {
        if (text != _logged)
        {
            _logged = text;
            log.Event(level, Event, SafeText.Line(text));
        }
    }
}

using System.Text.Json;

namespace FedActors.EndToEnd.Tests;

/// <summary>A seed node or node of a test cluster, with access to its log lines.</summary>
/// <param name="log">The cluster's log.</param>
/// <param name="name">The site's name.</param>
internal abstract class Site(ClusterLog log, string name) : IDisposable
{
    /// <summary>The site's name.</summary>
    public string Name => name;

    /// <summary>Whether the site is still running.</summary>
    public abstract bool IsRunning { get; }

    /// <summary>Whether the site has exited and all its output has been read.</summary>
    protected abstract bool IsSilent { get; }

    /// <summary>The cluster's log.</summary>
    protected ClusterLog Log => log;

    /// <summary>Requests a graceful stop, like SIGTERM.</summary>
    public abstract void Terminate();

    /// <summary>Waits for the site to exit.</summary>
    /// <returns>The exit code and the standard error output.</returns>
    public abstract (int Code, string Errors) End();

    /// <inheritdoc/>
    public abstract void Dispose();

    /// <summary>
    /// Waits for a line with the given event name that matches the predicate, searching from the given index of the log.
    /// </summary>
    public JsonElement Until(string happened, Func<JsonElement, bool>? fits = null, int after = 0) => Await(happened, fits, after).Json;

    /// <summary>Like <see cref="Until"/>, but returns the line with its timestamp.</summary>
    public SaidLine Await(string happened, Func<JsonElement, bool>? fits = null, int after = 0) => log.Until(
        $"{Name}: {happened}", line => line.Who == this && line.Event == happened && (fits is null || fits(line.Json)), after, () => IsSilent);

    /// <summary>Waits until the given round or a later one is committed.</summary>
    public JsonElement UntilRound(int round) => Until("round", line => line.GetProperty("round").GetInt32() >= round);

    /// <summary>Returns the last round that the site logged as committed, or 0 if there is none.</summary>
    public int LastRound() => Said("round").Select(line => line.Int("round")).LastOrDefault();

    /// <summary>Whether the site has logged the event.</summary>
    public bool HasSaid(string happened) => Said(happened).Length > 0;

    /// <summary>Returns the site's lines with the given event name.</summary>
    public SaidLine[] Said(string happened) => log.All(line => line.Who == this && line.Event == happened);
}

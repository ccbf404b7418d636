using System.Text.Json.Nodes;

namespace FedActors.Cli.Commands;

/// <summary>The result of checking the hash chains of the seed nodes' or a site's logs.</summary>
/// <param name="Noted">A head from an earlier check, which one of the logs must still contain.</param>
internal sealed record LogCheck(IReadOnlyList<(string Name, ChainReport Chain)> Logs, Sha256Digest? Noted)
{
    public IEnumerable<string> Damage => Logs.Where(log => log.Chain.BrokenAt is not null)
        .Select(log => $"{log.Name}: the hash chain breaks at line {log.Chain.BrokenAt}. That line was changed, or lines before "
            + "it were changed, added or removed. Compare the log with a backup.")
        .Concat(Noted is null || Logs.Any(log => log.Chain.HasNoted) ? []
            : [$"no line has the head {Noted}: the log was shortened, rewritten or archived since that check."]);

    public IEnumerable<string> Warnings => Logs.Where(log => log.Chain.Unchained > 0).Select(log =>
        $"{log.Name}: the last {log.Chain.Unchained} of {log.Chain.Lines} lines are not chained, so they cannot be checked.");

    public IEnumerable<string> Heads => Logs.Where(log => log.Chain.Lines > 0)
        .Select(log => $"{log.Name}: head {log.Chain.Head} at line {log.Chain.Lines}");

    public static LogCheck OfSeeds(IEnumerable<string> lines, Sha256Digest? noted)
    {
        // The seed nodes' log was always chained, and a store never keeps half a line.
        ChainReport chain = HashChain.Check(lines, noted);
        long? unchained = chain.Unchained > 0 ? chain.Lines - chain.Unchained + 1 : null;
        return new([("audit log", chain with { BrokenAt = chain.BrokenAt ?? unchained })], noted);
    }

    public static LogCheck Of(SiteRecords site, Sha256Digest? noted)
    {
        string[] files =
        [
            SiteLog.PathIn(site.State), Path.Combine(site.State, "approvals", "decisions.jsonl"),
            .. new[] { PublicationLog.PathIn(site.State) }.Where(File.Exists),
        ];
        ChainReport Check(string file) => HashChain.Check(JsonLines.Lines(file, buffered: LogBuffer.Read(file)), noted);
        return site.Exists() && files.Any(File.Exists) ? new([.. files.Select(file => (file, Check(file)))], noted)
            : throw new MalformedInputException(site.State, "there is no log here: the node has not run yet, or it uses a "
                + "different node.state. If the node was started with --set options, repeat them here.");
    }

    public JsonArray ToJson() => JsonAnswer.List(Logs, log => new JsonObject
    {
        ["name"] = log.Name, ["lines"] = log.Chain.Lines, ["unchained"] = log.Chain.Unchained, ["head"] = $"{log.Chain.Head}",
        ["brokenAt"] = log.Chain.BrokenAt,
    });
}

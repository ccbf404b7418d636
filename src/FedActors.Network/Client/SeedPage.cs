using System.Net;

namespace FedActors.Network.Client;

/// <summary>
/// The page on which people watch a run, for browsers, which have no certificate of the federation: it is asked for with a member's or operator's, at the seed that leads.
/// Safe for many threads.
/// </summary>
internal sealed class SeedPage(PeerTransport transport, IReadOnlyList<string> seeds)
{
    private volatile SeedClient _seeds = new(transport, seeds);

    /// <summary>The page itself; where no seed gives it, one that says why and loads itself again.</summary>
    public async Task<SeedAnswer> ShowAsync(CancellationToken cancellation)
    {
        SeedAnswer answer = await AskAsync(HttpMethod.Get, AdminPaths.Page, null, cancellation);
        return TroubleOf(answer) is not { } trouble ? answer : new SeedAnswer(answer.Status, "text/html; charset=utf-8", "default-src 'none'; img-src data:", Encoding.UTF8.GetBytes($"""
            <!doctype html>
            <html lang="en">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta name="color-scheme" content="light dark">
            <meta http-equiv="refresh" content="2">
            <link rel="icon" href="data:,">
            <title>⚠ FedActors</title>
            <h1>No seed shows the run</h1>
            <p>{WebUtility.HtmlEncode(char.ToUpperInvariant(trouble[0]) + trouble[1..])}</p>
            <p>The run appears here as soon as one does.</p>
            </html>
            """));
    }

    /// <summary>Dials the leader and has it read the run, so that the first visit waits for neither.</summary>
    /// <returns>Why there is no page now; null where there is one.</returns>
    public async Task<string?> PrepareAsync(CancellationToken cancellation) => TroubleOf(await AskAsync(HttpMethod.Get, AdminPaths.PageData, null, cancellation));

    /// <summary>Passes on what the page asks.</summary>
    /// <returns>The seed's answer as it came, or a problem that says why there is none.</returns>
    public async Task<SeedAnswer> AskAsync(HttpMethod method, string target, byte[]? body, CancellationToken cancellation)
    {
        try
        {
            SeedAnswer answer = await _seeds.PassOnAsync(method, target, body, cancellation);
            if (target.StartsWith(AdminPaths.PageData, StringComparison.Ordinal) && LeaderOf(answer) is { } leader)
            {
                _seeds = new SeedClient(transport, [leader, .. seeds.Where(seed => seed != leader)]);
                answer = await _seeds.PassOnAsync(method, target, body, cancellation);
            }

            return answer;
        }
        catch (Exception error) when (error is NoSeedException or ProblemException or WireException)
        {
            var refusal = new ArrayBufferWriter<byte>();
            new Problem(502, Reasons.NoLeader, error.Message, Retryable: true).Write(refusal);
            return new SeedAnswer(502, WirePaths.ProblemType, null, refusal.WrittenSpan.ToArray());
        }
    }

    private static string? TroubleOf(SeedAnswer answer)
    {
        try
        {
            return answer.Status == 200 ? null : Problem.Read(answer.Body).Detail is { Length: > 0 } detail ? detail : $"the seed has answered {answer.Status}.";
        }
        catch (WireException)
        {
            return $"the answer was {answer.Status}, which is not how a seed refuses.";
        }
    }

    private static string? LeaderOf(SeedAnswer answer)
    {
        if (answer.Status != 200)
        {
            return null;
        }

        using var data = JsonDocument.Parse(answer.Body);
        return data.RootElement.TryGetProperty("leaderAddress", out JsonElement leader) ? leader.GetString() : null;
    }
}

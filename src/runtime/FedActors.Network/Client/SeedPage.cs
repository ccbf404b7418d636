using System.Net;

namespace FedActors.Network.Client;

/// <summary>
/// Proxies the dashboard for browsers, which have no federation certificate. It requests the dashboard from the leader with a
/// site's or an operator's certificate. Thread-safe.
/// </summary>
internal sealed class SeedPage(PeerTransport transport, IReadOnlyList<string> seeds)
{
    private volatile SeedClient _seeds = new(transport, seeds);

    /// <summary>Returns the dashboard page, or a self-refreshing error page if no seed node serves the dashboard.</summary>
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
            <h1>The dashboard is unavailable</h1>
            <p>{WebUtility.HtmlEncode(char.ToUpperInvariant(trouble[0]) + trouble[1..])}</p>
            <p>This page reloads until a seed node serves the dashboard.</p>
            </html>
            """));
    }

    /// <summary>Connects to the leader and makes it load the run, so that the first page view is fast.</summary>
    /// <returns>The reason why the dashboard is unavailable; null if it is available.</returns>
    public async Task<string?> PrepareAsync(CancellationToken cancellation) => TroubleOf(await AskAsync(HttpMethod.Get, AdminPaths.PageData, null, cancellation));

    /// <inheritdoc cref="SeedClient.OpenAsync"/>
    public Task<HttpResponseMessage> OpenAsync(string path, CancellationToken cancellation) =>
        _seeds.OpenAsync(path, cancellation);

    /// <summary>Forwards a request from the dashboard.</summary>
    /// <returns>The seed node's unmodified response, or a problem response that explains the failure.</returns>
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
            return answer.Status == 200 ? null : Problem.Read(answer.Body).Detail is { Length: > 0 } detail ? detail :
                $"the seed node returned status {answer.Status}.";
        }
        catch (WireException)
        {
            return $"the response (HTTP status {answer.Status}) did not come from a seed node.";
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

using System.Net.Http.Json;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Serialization.Metadata;

namespace FedActors.Network.Joining;

/// <summary>Sends requests to the seed nodes' relay routes, each on a connection of its own.</summary>
internal sealed record RelayClient(IReadOnlyList<string> Seeds, SeedProxy? Proxy, TimeProvider Time) : IPeerCredentials
{
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(20);

    /// <summary>The kit whose certificate is presented, and whose roots identify the seed nodes.</summary>
    public SiteKit? Kit { get; init; }

    /// <summary>The roots of a caller without a kit. With neither, any seed node is accepted: verify the content.</summary>
    public TrustBundle? Roots { get; init; }

    /// <inheritdoc cref="PeerTransport.Waiting"/>
    public Action<string>? Waiting { get; init; }

    public SslStreamCertificateContext? TlsContext => Kit?.TlsContext;

    private bool AcceptsExpired { get; init; }

    public IEnumerable<RelayClient> Each => Seeds.Select(seed => this with { Seeds = [seed] });

    public Task<TrustUpdate> FetchAsync(string? key, CancellationToken stop) =>
        SendAsync(key is null ? RelayPaths.Trust : $"{RelayPaths.Trust}?key={key}", null, RelayJson.Default.TrustUpdate, stop);

    /// <summary>Also reaches a seed node whose certificate has expired: a publication is public, and renews it.</summary>
    public Task PublishAsync(Publication publication, CancellationToken stop) => (this with { AcceptsExpired = true }).SendAsync(
        RelayPaths.Publication, JsonSerializer.Serialize(publication, RelayJson.Default.Publication),
        RelayJson.Default.TrustUpdate, stop);

    public Task OfferAsync(RevocationOffer offer, CancellationToken stop) => SendAsync(RelayPaths.Revocations,
        JsonSerializer.Serialize(offer, RelayJson.Default.RevocationOffer), RelayJson.Default.TrustUpdate, stop);

    public Task<InvitationState> InviteAsync(string id, InvitationState state, CancellationToken stop) => SendAsync(
        $"{RelayPaths.Invitations}/{id}", JsonSerializer.Serialize(state, RelayJson.Default.InvitationState),
        RelayJson.Default.InvitationState, stop);

    public Task<InvitationState> JoinAsync(JoinRequest request, CancellationToken stop) => SendAsync(RelayPaths.Join,
        JsonSerializer.Serialize(request, RelayJson.Default.JoinRequest), RelayJson.Default.InvitationState, stop);

    /// <exception cref="NoSeedException">No seed node can answer now.</exception>
    /// <exception cref="ProblemException">A seed node refused the request for good.</exception>
    private async Task<T> SendAsync<T>(string path, string? body, JsonTypeInfo<T> type, CancellationToken stop)
    {
        using var transport = new PeerTransport(this, time: Time, proxy: Proxy) { Waiting = Waiting };
        List<(Exception Cause, string Reason)> failures = [];
        bool isUnreachable = true;
        for (List<Uri> left = [.. Seeds.Select(seed => new Uri(seed))]; left.Count > 0;)
        {
            Reached reached = await transport.ReachAsync(left, isBulk: true, retries: false, stop);
            left.Remove(reached.Seed);
            try
            {
                reached.ThrowIfFailed();
                using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
                limit.CancelAfter(AnswerMax);
                return await AskAsync(transport.Bulk, reached.Seed.At(path), body, type, limit.Token);
            }
            catch (Exception error)
                when (error is not ProblemException { Problem: { Retryable: false } or { Reason: Reasons.WrongRole } }
                    && (error is JsonException || DialFailure.IsExpected(error)) && !stop.IsCancellationRequested)
            {
                isUnreachable &= error is DialException { Fault.Stage: < DialStage.Tls };
                failures.Add((error, transport.Explain(error, reached.Seed)));
            }
        }

        throw new NoSeedException(failures) { IsUnreachable = isUnreachable };
    }

    public static async Task<T> AskAsync<T>(
        HttpMessageInvoker http, Uri address, string? body, JsonTypeInfo<T> type, CancellationToken stop)
    {
        using var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, address);
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await http.SendAsync(request, stop);
        await response.Content.LoadIntoBufferAsync(RelayPaths.PublicationBytesMax, stop);
        return !response.IsSuccessStatusCode ? throw await ProblemException.ReadAsync(response, stop)
            : await response.Content.ReadFromJsonAsync(type, stop) ?? throw new JsonException("the answer is null");
    }

    public string? SeedFlaw(X509Certificate2 certificate, DateTimeOffset now)
    {
        if ((Kit?.Anchors.Bundle ?? Roots) is not { } roots)
        {
            // This proves nothing, but names a TLS inspection before the first request.
            return PeerIdentity.Read(certificate) is null ? "it has no FedActors identity" : null;
        }

        CertificateVerdict verdict = new ExaminedCertificate(certificate, roots).Judge(PeerRole.Seed, now);
        return verdict.IsTrusted
            || (AcceptsExpired && verdict is { Reason: Reasons.CertificateExpired, Identity.Role: PeerRole.Seed })
            ? null : verdict.Sentence;
    }
}

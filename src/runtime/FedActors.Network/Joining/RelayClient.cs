using System.Net.Http.Json;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Serialization.Metadata;

namespace FedActors.Network.Joining;

/// <summary>Sends requests to the seed nodes' relay routes, each on a connection of its own.</summary>
internal sealed record RelayClient(IReadOnlyList<string> Seeds, SeedProxy? Proxy, TimeProvider Time)
{
    private static readonly TimeSpan ConnectMax = TimeSpan.FromSeconds(5), AnswerMax = TimeSpan.FromSeconds(20);

    /// <summary>The kit whose certificate is presented, and whose roots identify the seed nodes.</summary>
    public SiteKit? Kit { get; init; }

    /// <summary>The roots of a caller without a kit. With neither, any server is accepted: verify the content.</summary>
    public TrustBundle? Roots { get; init; }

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
        using var http = new HttpClient(new SocketsHttpHandler
        {
            SslOptions =
            {
                ClientCertificateContext = Kit?.TlsContext, RemoteCertificateValidationCallback = IsSeed,
                CertificateChainPolicy = TrustAnchors.HandshakePolicy(),
            },
            ConnectTimeout = ConnectMax, UseProxy = Proxy is not null, Proxy = Proxy, AllowAutoRedirect = false,
            ActivityHeadersPropagator = null,
        }) { Timeout = AnswerMax, MaxResponseContentBufferSize = RelayPaths.PublicationBytesMax };
        List<string> reasons = [];
        foreach (string seed in Seeds)
        {
            try
            {
                var address = new Uri(new Uri(seed), path);
                using HttpResponseMessage response = await (body is null ? http.GetAsync(address, stop)
                    : http.PostAsync(address, new StringContent(body, Encoding.UTF8, "application/json"), stop));
                return !response.IsSuccessStatusCode ? throw await ProblemException.ReadAsync(response, stop)
                    : await response.Content.ReadFromJsonAsync(type, stop) ?? throw new JsonException("the answer is null");
            }
            catch (Exception error) when (error is not ProblemException { Problem.Retryable: false }
                && (error is JsonException || DialFailure.IsExpected(error)) && !stop.IsCancellationRequested)
            {
                reasons.Add($"{seed}: {error.GetBaseException().Message.TrimEnd('.')}.");
            }
        }

        throw new NoSeedException(reasons);
    }

    private bool IsSeed(object sender, X509Certificate? shown, X509Chain? chain, SslPolicyErrors errors)
    {
        if ((Kit?.Anchors.Bundle ?? Roots) is not { } roots || shown is not X509Certificate2 certificate)
        {
            return shown is X509Certificate2;
        }

        CertificateVerdict verdict = new ExaminedCertificate(certificate, roots).Judge(PeerRole.Seed, Time.GetUtcNow());
        bool isSeed = verdict.IsTrusted
            || (AcceptsExpired && verdict is { Reason: Reasons.CertificateExpired, Identity.Role: PeerRole.Seed });
        return isSeed && !errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch) ? true
            : throw new AuthenticationException(
                isSeed ? $"its certificate names only {SeedNames.Of(certificate)}" : verdict.Sentence);
    }
}

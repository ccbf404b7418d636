using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Client;

/// <summary>
/// Makes every connection to a seed node, stage by stage: name, proxy, port, ingress and mutual TLS. Thread-safe.
/// </summary>
internal sealed record SeedDialer(IPeerCredentials Credentials, SeedProxy? Proxy, HostNames Names, TimeProvider Time)
{
    // Name servers and proxies have time-outs of their own, so this limit only ends attempts that hang.
    private static readonly TimeSpan ServiceMax = TimeSpan.FromMinutes(1);

    // If a look-up takes longer, the last known addresses are dialled meanwhile.
    private static readonly TimeSpan QuickLookUp = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// How long the port may take. It exceeds a round trip through the deepest queues; a handshake gets twice as long.
    /// </summary>
    public TimeSpan AnswerMax { get; init; } = TimeSpan.FromSeconds(10);

    /// <exception cref="DialException">A stage failed, took too long or was cancelled.</exception>
    public async Task<SeedStream> ConnectAsync(Uri seed, DialTrace trace)
    {
        Stream? line = null;
        try
        {
            line = await OpenAsync(seed, trace);
            SeedStream secured = await HandshakeAsync(DialStage.Tls, seed, line, trace, new SslClientAuthenticationOptions
            {
                ClientCertificateContext = Credentials.TlsContext, CertificateChainPolicy = TrustAnchors.HandshakePolicy(),
            });
            line = null;
            return secured;
        }
        catch (Exception error) when (error is not DialException && trace.Token.IsCancellationRequested)
        {
            throw new DialException(trace.Late);
        }
        finally
        {
            line?.Dispose();
        }
    }

    /// <summary>Opens the way to the seed node's port, without mutual TLS.</summary>
    public async Task<Stream> OpenAsync(Uri seed, DialTrace trace)
    {
        if (Proxy?.IsInvalidFor(seed) == true)
        {
            throw new DialException(DialFaults.ProxyInvalid);
        }

        Stream line =
            await (Proxy?.GetProxy(seed) is { } proxy ? ThroughProxyAsync(proxy, seed, trace) : TcpAsync(seed, false, trace));
        try
        {
            return seed.IsIngress() ? await ThroughIngressAsync(seed, line, trace) : line;
        }
        catch
        {
            await line.DisposeAsync();
            throw;
        }
    }

    private async Task<Stream> TcpAsync(Uri host, bool isProxy, DialTrace trace)
    {
        DialFault Of(DialFault fault) => isProxy ? DialFaults.ProxyUnusable(host, $"is unreachable: {fault.Cause}") : fault;

        trace.Enter(Of(DialFaults.NameLate(host)), ServiceMax);
        Task<IPAddress[]> lookUp = Names.LookUpAsync(host.IdnHost);
        IPAddress[] addresses = Names.Last(host.IdnHost) is [_, ..] last
            && await Task.WhenAny(lookUp, Task.Delay(QuickLookUp)) != lookUp
            ? last : await lookUp.WaitAsync(trace.Token);
        if (addresses is [])
        {
            throw new DialException(Of(DialFaults.NameUnknown(host)));
        }

        DialTrace? direct = isProxy ? null : trace;
        direct?.Pass(DialStage.Name, $"{host.Host} is {string.Join<IPAddress>(", ", addresses)}");
        direct?.Pass(DialStage.Proxy, "none is used");
        trace.Enter(Of(DialFaults.PortLate(host)), AnswerMax);
        try
        {
            Socket socket = await TcpDialer.ConnectAsync(addresses, host.Port, trace.Token);
            direct?.Pass(DialStage.Port, $"connected to {socket.RemoteEndPoint}");
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (SocketException error) when (!trace.Token.IsCancellationRequested)
        {
            throw new DialException(Of(DialFaults.Port(host, error, addresses)))
            {
                IsSeedDown = error.SocketErrorCode == SocketError.ConnectionRefused && !isProxy && !host.IsIngress(),
            };
        }
    }

    private async Task<Stream> ThroughProxyAsync(Uri proxy, Uri seed, DialTrace trace)
    {
        trace.Pass(DialStage.Name, $"the proxy looks up {seed.Host}");
        Stream tunnel = await ProxyTunnel.OpenAsync(proxy, Proxy!.Credentials, seed, async () =>
        {
            Stream toProxy = await TcpAsync(proxy, isProxy: true, trace);
            trace.Enter(DialFaults.ProxyLate(proxy, seed), ServiceMax);
            return toProxy;
        }, trace.Token);
        trace.Pass(DialStage.Proxy, $"{proxy.Text()} opened a tunnel");
        trace.Pass(DialStage.Port, $"the proxy connected to {DialFaults.Place(seed)}");
        return tunnel;
    }

    private async Task<Stream> ThroughIngressAsync(Uri seed, Stream line, DialTrace trace)
    {
        // A resumed session lacks the intermediate certificates.
        SeedStream outer = await HandshakeAsync(DialStage.Ingress, seed, line, trace,
            new SslClientAuthenticationOptions { CertificateChainPolicy = WebRoots.Policy(), AllowTlsResume = false });
        X509Certificate2 shown = outer.Certificate;
        trace.Enter(DialFaults.IngressLate(seed), 2 * AnswerMax);
        using var http = new SingleConnection(outer);
        try
        {
            var tunnel = new TunnelStream(await http.UpgradeAsync(seed, WirePaths.TunnelProtocol, trace.Token));
            trace.Pass(DialStage.Ingress, $"the certificate of the ingress at {DialFaults.Place(seed)} was issued by "
                + $"{DialFaults.IssuerOf(shown)}; if the operator names another issuer, a device inspects the outer TLS");
            return tunnel;
        }
        catch (Exception error) when (DialFailure.IsExpected(error) && !trace.Token.IsCancellationRequested)
        {
            Problem? problem = (error as ProblemException)?.Problem;
            throw new DialException(problem is null ? trace.Late : DialFaults.IngressRefused(seed, shown, problem))
            {
                IsSeedDown = problem?.Status is 502 or 503,
            };
        }
    }

    private async Task<SeedStream> HandshakeAsync(
        DialStage stage, Uri seed, Stream line, DialTrace trace, SslClientAuthenticationOptions options)
    {
        DialFault? refusal = null;
        (options.TargetHost, options.EnabledSslProtocols) = (seed.IdnHost, SslProtocols.Tls12 | SslProtocols.Tls13);
        options.RemoteCertificateValidationCallback = (_, certificate, _, errors) =>
            certificate is X509Certificate2 shown && (refusal = Validate(stage, seed, shown, errors)) is null;
        trace.Enter(DialFaults.HandshakeLate(stage, seed), 2 * AnswerMax);
        var tls = new SeedStream(line);
        try
        {
            await tls.AuthenticateAsClientAsync(options, trace.Token);
            return tls;
        }
        catch (Exception error) when (DialFailure.IsExpected(error))
        {
            await tls.DisposeAsync();

            // A server that closes after a long silence has given up waiting too.
            throw new DialException(refusal ?? (trace.Token.IsCancellationRequested || trace.InStage > AnswerMax / 2
                ? trace.Late : DialFaults.HandshakeBroken(stage, seed, error)));
        }
    }

    private DialFault? Validate(DialStage stage, Uri seed, X509Certificate2 shown, SslPolicyErrors errors)
    {
        DateTimeOffset now = Time.GetUtcNow();
        if (stage == DialStage.Ingress && errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors))
        {
            return DialFaults.OutOfDate(seed, shown, now) ?? DialFaults.IngressUntrusted(seed, shown);
        }

        if (stage == DialStage.Tls && Credentials.SeedFlaw(shown, now) is { } flaw)
        {
            return PeerIdentity.Read(shown) is null ? DialFaults.Inspected(seed, shown)
                : DialFaults.OutOfDate(seed, shown, now) ?? DialFaults.NotTheSeed(seed, shown, flaw);
        }

        return errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch) ? DialFaults.OtherName(stage, seed, shown) : null;
    }
}

/// <summary>A TLS connection. <see cref="SocketsHttpHandler"/> takes it as it is, without a handshake of its own.</summary>
internal sealed class SeedStream(Stream line) : SslStream(line)
{
    public X509Certificate2 Certificate => (X509Certificate2)RemoteCertificate!;

    public Action? Closed { get; set; }

    protected override void Dispose(bool disposing)
    {
        (Action? closed, Closed) = (Closed, null);
        closed?.Invoke();
        base.Dispose(disposing);
    }
}

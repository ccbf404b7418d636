using System.Net.Security;
using System.Net.WebSockets;
using System.Security.Cryptography.X509Certificates;
using FedActors.Network.Joining;

namespace FedActors.Network.Diagnosis;

/// <summary>
/// Tests the way to seed nodes stage by stage, with a kit or else an invitation. It changes nothing at either end.
/// </summary>
internal sealed class ConnectionCheck(SiteKit? kit, Invitation? invitation, SeedProxy? proxy) : IPeerCredentials
{
    // Leaves a command time to start and to print within 30 seconds.
    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(25);

    private static readonly TimeSpan SlowStage = TimeSpan.FromSeconds(3), ClockWarning = TimeSpan.FromMinutes(1);

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public HostNames Names { get; init; } = HostNames.OfSystem;

    public SslStreamCertificateContext? TlsContext => kit?.TlsContext;

    private SeedDialer Dialer => new(this, proxy, Names, Time);

    private RelayClient Trust => new([], proxy, Time) { Kit = kit };

    /// <summary>Checks all seed nodes at once, and then the leader if all of them redirect to another address.</summary>
    public async Task<ConnectionReport[]> RunAsync(IEnumerable<Uri> seeds)
    {
        long began = TimeProvider.System.GetTimestamp();
        ConnectionReport[] reports = await Task.WhenAll(seeds.Select(seed => CheckAsync(seed, TimeMax)));
        if (reports.Any(each => each.Leader is null) || reports[0].Leader is not { } leader
            || reports.Any(each => each.Seed == leader))
        {
            return reports;
        }

        TimeSpan spent = TimeProvider.System.GetElapsedTime(began);
        if (spent < TimeMax / 2)
        {
            return [.. reports, await CheckAsync(leader, TimeMax - spent)];
        }

        reports[0].Warnings.Add($"No time was left for the leader. Check it with --seed {leader.Text()}.");
        return reports;
    }

    /// <summary>
    /// Ignores the dates until the seed node has told its time, which shows whose clock or certificate is wrong.
    /// </summary>
    public string? SeedFlaw(X509Certificate2 certificate, DateTimeOffset now) =>
        Trust.SeedFlaw(certificate, certificate.NotBefore);

    private async Task<ConnectionReport> CheckAsync(Uri seed, TimeSpan budget)
    {
        var report = new ConnectionReport(seed);
        using var limit = new CancellationTokenSource(budget);
        using var trace = new DialTrace(limit.Token) { Passed = (stage, found, time) => report.Passed.Add((stage, found, time)) };

        // A caller without a certificate gets one request for each connection, so the roots need a second one.
        Task<TrustBulletin?>? bulletin = invitation is null ? null : BulletinAsync(seed, limit.Token);
        try
        {
            await using SeedStream connection = await Dialer.ConnectAsync(seed, trace);
            X509Certificate2 shown = connection.Certificate;
            if (bulletin is not null
                && (Trust with { Roots = invitation!.RootsIn(await bulletin) }).SeedFlaw(shown, shown.NotBefore) is { } flaw)
            {
                throw new DialException(DialFaults.NotTheSeed(seed, shown, flaw));
            }

            trace.Pass(DialStage.Tls, $"{PeerIdentity.Read(shown)}, issued by {DialFaults.IssuerOf(shown)}");
            using WebSocket? socket = await OpenSessionAsync(connection, trace, report);
            await (socket is null
                ? Task.CompletedTask : new LinkMeter(socket, trace, Dialer.AnswerMax, budget).MeasureAsync(report));
        }
        catch (Exception error) when (DialFailure.IsExpected(error) || error is JsonException or CryptographicException)
        {
            report.Fault = error switch
            {
                DialException failed => failed.Fault,
                ProblemException or MalformedInputException or JsonException or CryptographicException => new(trace.Late.Stage,
                    DialFaults.Plain(error.Message), "Ask the operator to check the address and any ingress."),
                HttpRequestException when kit is not null && trace.InStage < SlowStage =>
                    DialFailure.Distrusted(seed, kit.Certificate),
                _ => trace.Late,
            };
        }

        await limit.CancelAsync();
        report.Warnings.AddRange(
            report.Passed.Where(each => each.Stage <= DialStage.Proxy && each.Time > SlowStage).Select(each =>
            $"The {(each.Stage == DialStage.Name ? "name look-up (DNS)" : "proxy")} took {each.Time.TotalSeconds:0} s, which "
            + "delays new connections. Tell the network's administrator."));
        return report;
    }

    private async Task<TrustBulletin?> BulletinAsync(Uri seed, CancellationToken limit)
    {
        using var trace = new DialTrace(limit);
        using var http = new HttpMessageInvoker(new SingleConnection(await Dialer.ConnectAsync(seed, trace)));
        return (await RelayClient.AskAsync(http, seed.At(RelayPaths.Trust), null, RelayJson.Default.TrustUpdate, trace.Token))
            .Bulletin;
    }

    /// <summary>
    /// One answer decides three stages: clock, identity and session. Returns null if there is no route to measure.
    /// </summary>
    private async Task<WebSocket?> OpenSessionAsync(SeedStream connection, DialTrace trace, ConnectionReport report)
    {
        trace.Enter(new(DialStage.Identity, $"{DialFaults.Place(report.Seed)} did not answer after the TLS handshake",
            $"Check that the seed node is not overloaded. {DialFaults.MtuAdvice}"), Dialer.AnswerMax);
        X509Certificate2 shown = connection.Certificate;
        using var http = new SingleConnection(connection);
        string query = invitation is null ? "" : $"?{WirePaths.ProbeInvitation}={invitation.Id}";
        WebSocket? socket = null;
        Problem? refusal = null;
        try
        {
            socket = await http.UpgradeAsync(report.Seed.At(WirePaths.Probe + query), ProtocolVersion.SubProtocol, trace.Token);
        }
        catch (ProblemException error)
        {
            refusal = error.Problem;
        }

        CheckClock(http.Headers?.Date, shown, trace, report);
        if (refusal is not null)
        {
            throw new DialException(FaultOf(refusal));
        }

        trace.Pass(DialStage.Identity, kit is null
            ? $"the invitation for {invitation!.Name} is open" : $"accepted as {kit.Identity}");
        report.Leader = http.Headers!.TryGetValues(WirePaths.ProbeLeader, out IEnumerable<string>? named)
            ? SeedUri.Parse(Uri.UnescapeDataString(named.First())) : null;
        trace.Pass(DialStage.Session,
            $"a test session opened{(report.Leader is { } leader ? $"; the leader is at {leader.Text()}" : "")}");
        return socket;
    }

    private static DialFault FaultOf(Problem refusal) => refusal.Reason == Reasons.WrongRole
        ? new(DialStage.Identity, "this kit's certificate did not reach the seed node", DialFailure.LostCertificate)
        : new(refusal.Status == 403
            ? DialStage.Identity : DialStage.Session, $"{refusal.Reason}: {DialFaults.Plain(refusal.Detail)}",
            refusal.Reason == Reasons.InvitationUsed
                ? "If you have joined with it, test your kit's directory instead. Otherwise, tell the federation's operator."
                : "Tell the federation's operator.");

    private void CheckClock(DateTimeOffset? theirs, X509Certificate2 shown, DialTrace trace, ConnectionReport report)
    {
        DateTimeOffset now = Time.GetUtcNow();
        TimeSpan apart = (now - (theirs ?? now)).Duration();
        report.ClockAheadSeconds = (long?)(now - theirs)?.TotalSeconds;
        string both = $"this machine's clock says {now:u}, and the seed node's {theirs:u}";

        // Beyond this difference, a renewed certificate is not yet valid at one end.
        DialFault? fault = apart > IssueRules.ClockSlack / 2
            ? new(DialStage.Clock, both, DialFaults.ClockAdvice) : DialFaults.OutOfDate(report.Seed, shown, now);
        if (fault is not null)
        {
            throw new DialException(fault);
        }

        if (apart > ClockWarning)
        {
            report.Warnings.Add($"The clocks differ: {both}. {DialFaults.ClockAdvice}");
        }

        trace.Pass(DialStage.Clock, theirs is null ? "within the certificate's validity"
            : $"within {Math.Ceiling(apart.TotalSeconds):0} s of the seed node's");
    }
}

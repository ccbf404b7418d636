using System.Net;
using FedActors.Network.Client;
using FedActors.Network.Diagnosis;
using FedActors.Network.Identity;
using FedActors.Network.Joining;
using FedActors.Network.Tests.Identity;
using FedActors.Network.Tests.Joining;
using FedActors.Network.Tests.Server;
using FedActors.Network.Wire;
using Shared;

namespace FedActors.Network.Tests.Dialling;

/// <summary>Broken set-ups on loopback. Those that need the kernel's routes and filters are in the command's tests.</summary>
public sealed class ConnectionCheckTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Broken_networks_clocks_and_kits_are_named_at_their_stage()
    {
        await using SeedFixture seed = await SeedFixture.Start();
        (int port, string address) = (seed.Address.Port, seed.Address.AbsoluteUri);
        SiteKit kit = seed.Federation.Load("hospital-a"), revoked = seed.Federation.Load("hospital-b");
        using var others = new TestFederation("others");
        await using TunnelProxy password = new(port) { Credentials = "anna:secret" }, forbidding = new(port) { Refusal = 403 },
            stranded = new(port) { Refusal = 503 }, slow = new(port) { Delay = TimeSpan.FromSeconds(4) };
        await using FaultyProxy resetting = new(port) { CutUpAfter = 1, CutsLeft = -1 }, narrow = new(port) { PieceMax = 4000 };
        ConnectionCheck plain = new(kit, null, null);
        ConnectionCheck Through(string proxy) => new(kit, null, SeedProxy.Of(proxy, _ => null));
        ConnectionCheck Ahead(double days) =>
            new(kit, null, null) { Time = new SetClock { Now = DateTimeOffset.UtcNow.AddDays(days) } };
        ConnectionCheck Named(int seconds, params IPAddress[] found) => new(kit, null, null)
        {
            Names = new(async (_, _) =>
            {
                await Task.Delay(TimeSpan.FromSeconds(seconds), Token);
                return found;
            }),
        };
        seed.Federation.Revoke("hospital-b");
        await Task.WhenAll(
            Expect(Named(0), "https://seed.test", DialStage.Name, "cannot be resolved"),
            Expect(Named(4, IPAddress.Loopback), $"https://localhost:{port}", null, "look-up (DNS) took"),
            Expect(Through($"http://127.0.0.1:{FreePorts.Take()}"), address, DialStage.Proxy, "is unreachable"),
            Expect(Through($"ftp://127.0.0.1:{port}"), address, DialStage.Proxy, "opened no tunnel"),
            Expect(Through(password.Address), address, DialStage.Proxy, "password"),
            Expect(Through(forbidding.Address), address, DialStage.Proxy, "allow CONNECT"),
            Expect(Through(stranded.Address), address, DialStage.Port, "could not connect"),
            Expect(Through(slow.Address), address, null, "proxy took"),
            Expect(plain, $"https://127.0.0.1:{FreePorts.Take()}", DialStage.Port, "nothing is listening"),
            Expect(plain, $"wss://127.0.0.1:{port}", DialStage.Ingress, $"use https://127.0.0.1:{port}"),
            Expect(plain, $"https://127.0.0.1:{resetting.Port}", DialStage.Tls, "blocks TLS"),
            Expect(Named(0, IPAddress.Loopback), $"https://seed.test:{port}", DialStage.Tls, "does not name the host"),
            Expect(new(SiteKit.Load(others.Node("stranger")), null, null), address, DialStage.Tls, "belong together"),
            Expect(Ahead(400), address, DialStage.Clock, "and the seed node's"),
            Expect(Ahead(-1), address, DialStage.Clock, "and the seed node's"),
            Expect(Ahead(0.01), address, null, "The clocks differ"),
            Expect(plain, $"https://127.0.0.1:{narrow.Port}", DialStage.Throughput, "large packets"));
        await Expect(new(revoked, null, null), address, DialStage.Identity, Reasons.CertificateRevoked);
    }

    [Fact]
    public async Task Inspection_and_mistakes_at_an_ingress_are_named_at_their_stage()
    {
        await using Consortium all = await Consortium.Start("berlin");
        int port = new Uri(all.Anonymous.Seeds[0]).Port;
        using IngressProcess filter =
            Ingresses.Start("nginx", port, IngressProcess.Issue(IngressProcess.NewAuthority("Web Filter"))),
            stranded = Ingresses.Start("nginx", FreePorts.Take()),
            noUpgrade = Ingresses.Start("nginx", port, change: text => text.Replace("$http_upgrade", "''")),
            otherPath = Ingresses.Start("nginx", port, change: text => text.Replace("location /", "root none; location /fed")),
            ending = Ingresses.Start("nginx", port, all.Federation.Load("seed-0").Certificate, text =>
                text.Replace("http:", "https:"));
        SiteKit kit = all.Open("berlin");
        var check = new ConnectionCheck(kit, null, null);
        await Task.WhenAll(
            Expect(check, $"https://127.0.0.1:{filter.Port}", DialStage.Tls, "'CN=Web Filter', so a device inspects"),
            Expect(check, filter.Address, DialStage.Ingress, "'CN=Web Filter', which this machine does not trust"),
            Expect(check, $"https://127.0.0.1:{otherPath.Port}", DialStage.Tls, "its wss:// address"),
            Expect(check, stranded.Address, DialStage.Ingress, "answered 502"),
            Expect(check, noUpgrade.Address, DialStage.Ingress, "Upgrade and Connection"),
            Expect(check, otherPath.Address, DialStage.Ingress, "answered 404"),
            Expect(check, $"https://127.0.0.1:{ending.Port}", DialStage.Identity, "ends TLS"));

        // Commands and joining use the same words.
        string[] inspected = [$"https://127.0.0.1:{filter.Port}"];
        string words = $"{(await check.RunAsync([new Uri(inspected[0])]))[0].Fault}";
        using var transport = new PeerTransport(new SiteCredentials(kit));
        foreach (Task request in (Task[])
            [new SeedClient(transport, inspected).StatusAsync(Token), (all.Anonymous with { Seeds = inspected })
                .FetchAsync(null, Token)])
        {
            Assert.EndsWith(words, (await Assert.ThrowsAsync<NoSeedException>(() => request)).Message);
        }
    }

    [Fact]
    public async Task A_check_measures_the_line_and_leaves_the_running_node_connected()
    {
        await using SeedFixture seed = await SeedFixture.Start();
        TestSocket node = await seed.Join();
        await using var line =
            new FaultyProxy(seed.Address.Port) { BytesPerSecond = 100_000, Delay = TimeSpan.FromMilliseconds(10) };
        ConnectionReport report =
            await Expect(new(seed.Federation.Load("hospital-a"), null, null), $"https://127.0.0.1:{line.Port}");
        Assert.Equal(Enum.GetValues<DialStage>().Except([DialStage.Ingress]), report.Passed.Select(each => each.Stage));
        Assert.True(
            report is { RoundTripMilliseconds: > 10, DownloadBytesPerSecond: < 200_000, UploadBytesPerSecond: < 200_000 });
        seed.Ask();
        Assert.IsType<WireMessage.FromSeed>(await node.Receive());
    }

    [Fact]
    public async Task An_invitation_is_checked_and_then_used_through_an_ingress()
    {
        await using Consortium all = await Consortium.Start();
        using IngressProcess ingress = Ingresses.Start("nginx", new Uri(all.Anonymous.Seeds[0]).Port);
        string address = $"{ingress.Address}/fed";
        var office = new Registrar(
            all.Federation.Authority, all.Anonymous with { Seeds = [address], Kit = all.Open("olga") }, Assert.Fail);
        var invitation = Invitation.Parse((await office.InviteAsync(PeerRole.Node, "north", TimeSpan.FromDays(1), Token)).Line);
        string stored = string.Concat(all.Documents);
        Assert.Equal(
            Enum.GetValues<DialStage>(), (await Expect(new(null, invitation, null), address)).Passed.Select(each => each.Stage));
        await Expect(new(null, invitation with { Name = "south" }, null), address, DialStage.Identity, Reasons.InvitationUnknown);
        await Expect(new(null, invitation with { Fingerprint = "other" }, null), address, DialStage.Tls, "fingerprint");
        Assert.Equal(stored, string.Concat(all.Documents));

        Newcomer north = await Newcomer.BeginAsync(invitation, all.KitOf("north"), null, all.Clock, Token);
        Assert.Equal((false, true, true),
            (await north.AskAsync(Token), await office.AnswerAsync(invitation, Token), await north.AskAsync(Token)));
        Assert.Contains(address, await File.ReadAllTextAsync(Path.Combine(all.KitOf("north"), "node.conf"), Token));
        await Expect(new(null, invitation, null), address, DialStage.Identity, Reasons.InvitationUsed);
    }

    private static async Task<ConnectionReport> Expect(ConnectionCheck check, string address, DialStage? failing =
        null, string words = "")
    {
        ConnectionReport report = Assert.Single(await check.RunAsync([new Uri(address)]));
        string said = $"{report.Fault} {string.Concat(report.Warnings)}";
        Assert.True(report.Fault?.Stage == failing
            && said.Contains(words), $"Expected {failing} '{words}', found {report.Fault?.Stage}: {said}");
        return report;
    }
}

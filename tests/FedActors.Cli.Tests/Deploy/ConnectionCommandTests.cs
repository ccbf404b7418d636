using System.Text.Json.Nodes;
using Shared;

namespace FedActors.Cli.Tests.Deploy;

public sealed class ConnectionCommandTests
{
    // The namespace has only a loopback device, and ends with the script. Each of its addresses has another fault.
    private const string Script = """
        ip link set lo mtu 1500 up
        nft 'add table ip faults; add chain ip faults in { type filter hook input priority 0; }
            add rule ip faults in ip daddr 127.0.0.2 drop
            add rule ip faults in ip daddr 127.0.0.3 meta length > 1400 drop
            add rule ip faults in ip saddr 127.0.0.4 meta length > 576 drop
            add rule ip faults in ip daddr 127.0.0.5 reject with icmp type admin-prohibited'
        timeout 120 "$@" seed --kit kits/seed-1 --listen '[::]:7443' > seed.log &
        trap "kill $!; wait" EXIT
        until grep -qs serves seed.log; do kill -0 $!; sleep 0.2; done
        "$@" check --connection --kit kits/north --json --seed=https://127.0.0.{1,2,3,4,5}:7443 > faults.json || echo "code $?"
        ip -4 address flush dev lo
        "$@" check --connection kits/north --seed https://127.0.0.1:7443 || true
        "$@" check --connection kits/seed-1
        """;

    [Fact]
    public void Firewalls_and_lost_large_packets_are_named_and_IPv6_alone_works()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess
            && File.Exists("/proc/net/if_inet6"), "This needs root, Linux and IPv6.");
        Array.ForEach(["unshare", "ip", "nft"], name => DeployedProcess.Tool(name));
        using var federation = new TestFederation();
        Assert.SkipWhen(DeployedProcess.Run(federation.Path, ["sh", "-c", "unshare --net nft list ruleset || echo denied"])
            .Contains("denied"), "This machine allows no network namespaces.");
        federation.Seed("seed-1", "::1", "127.0.0.1", "127.0.0.3");
        federation.Node("north");
        string text = DeployedProcess.Run(federation.Path, ["unshare", "--net", "bash", "-ec", Script, "-", .. Recipe.Program]);
        Assert.Matches(@"(?s)code 1.*port +FAILED.*only an IPv4 address.*\[::1\]:7443.*Mbit/s up\nThe connection works", text);

        JsonNode report = JsonNode.Parse(File.ReadAllText(Path.Combine(federation.Path, "faults.json")))!;
        JsonNode?[] failed = [.. report["seeds"]!.AsArray().Select(seed => seed!["failed"])];
        Assert.Equal(["", "port", "throughput", "tls", "port"], failed.Select(each => $"{each?["stage"]}"));
        Assert.All(failed.Zip(["", "firewall drops", "large packets", "large packets", "firewall"]),
            each => Assert.Contains(each.Second, $"{each.First}"));
    }

    [Theory]
    [InlineData("check", 2, "needs FILE.conf")]
    [InlineData("check run.conf --kit north", 2, "no effect without --connection")]
    [InlineData("check --connection north --seconds 3", 2, "no effect with --connection")]
    [InlineData("check --connection north --seed ws://seed", 2, "wss://HOST")]
    [InlineData("check --connection fa1,node,north", 3, "Copy the whole line")]
    public void A_mistake_is_refused_before_any_connection(string line, int code, string words)
    {
        using var directory = new WorkDirectory();
        CliOutcome outcome = CliProcess.Run(directory.Path, line.Split(' '));
        Assert.Equal(code, outcome.Code);
        Assert.Contains(words, $"{outcome}");
    }

    [Fact]
    public void Helm_publishes_a_seed_node_at_the_address_of_its_ingress()
    {
        string helm = DeployedProcess.Tool("helm");
        JsonNode Spec(string file) => DeployedFiles.Yaml(DeployedProcess.Run(DeployedFiles.Root,
        [
            helm, "template", "one", "chart", "--show-only", $"templates/{file}.yaml",
            "--set", "kit=one,role=seed,ingress.host=fed.example.org,ingress.path=/one,ingress.tlsSecret=web",
        ]))["spec"]!;
        JsonNode ingress = Spec("ingress"), rule = ingress["rules"]![0]!, path = rule["http"]!["paths"]![0]!;
        Assert.Equal("web", $"{ingress["tls"]![0]!["secretName"]}");
        Assert.Equal($"{Spec("service")["ports"]![0]!["port"]}", $"{path["backend"]!["service"]!["port"]!["number"]}");
        Assert.Contains($"seed-node.advertise=\"wss://{rule["host"]}{path["path"]}\"",
            Spec("member")["template"]!["spec"]!["containers"]![0]!["args"].Texts());
    }
}

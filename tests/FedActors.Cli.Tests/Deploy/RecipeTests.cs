using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using FedActors.Network.Identity;
using FedActors.Network.Wire;
using Shared;

namespace FedActors.Cli.Tests.Deploy;

/// <summary>
/// Takes each recipe of docs/reference/deployment.md through a revocation, a restart of every process and day 31. The shipped
/// files supply the command lines, and folders play the volumes.
/// </summary>
public sealed partial class RecipeTests
{
    [Fact]
    public async Task Under_systemd_a_federation_survives_a_list_copied_by_hand_a_restart_and_day_31()
    {
        using var recipe = new Recipe();
        string[] Unit(string role, string name) =>
        [
            .. ExecStart().Match(DeployedFiles.Read($"systemd/fedactors-{role}@.service")).Groups[1].Value.Split(' ')
                .Select(word => word == "/usr/bin/dotnet" ? "dotnet"
                    : word.EndsWith(".dll", StringComparison.Ordinal)
                        ? BuiltProgram.PathOf(Path.GetFileNameWithoutExtension(word))
                    : word.Replace("/var/lib/fedactors/%i", recipe[$"kits/{name}"], StringComparison.Ordinal)),
        ];

        // No command reaches a seed node, so nothing is ever published.
        await RunFirstDay(recipe, Unit, () =>
        {
            RevokeOffline(recipe, "ben");
            File.Copy(recipe["ca/revoked.crl"], recipe["kits/seed-1/revoked.crl"], overwrite: true);
        });
        await RunDay31(recipe, Unit, async _ =>
        {
            CliOutcome status = CliProcess.RunFresh(recipe.Root, "status", "--json", "--kit", "kits/olga");
            Assert.Equal((0, ""), (status.Code, status.Errors));
            Assert.Contains("\"renewedUntil\"", await recipe.Ask("olga", "/v1/status"), StringComparison.Ordinal);
        });
    }

    [Fact]
    public async Task Under_Compose_a_federation_and_its_Prometheus_survive_a_revocation_a_restart_and_day_31()
    {
        (string compose, string prometheus) = (DeployedProcess.Tool("docker-compose"), DeployedProcess.Tool("prometheus"));
        using var recipe = new Recipe();
        foreach (string file in (string[])["compose.yaml", "prometheus.yml", "fedactors.rules.yml"])
        {
            File.WriteAllText(recipe[file],
                DeployedFiles.Read(file).Replace("localhost:7443", $"127.0.0.1:{Recipe.Port}", StringComparison.Ordinal));
        }

        JsonNode services =
            JsonNode.Parse(DeployedProcess.Run(recipe.Root, [compose, "config", "--format", "json"]))!["services"]!;
        string[] Service(string role, string name)
        {
            JsonNode mount = Assert.Single(services[name]!["volumes"]!.AsArray())!;
            Assert.Null(mount["read_only"]);
            return [.. Recipe.Program,
                .. services[name]!["command"].Texts().Select(word => word == $"{mount["target"]}" ? $"{mount["source"]}" : word)];
        }

        await RunFirstDay(recipe, Service, () => Revoke(recipe, "ben"));
        string web = $"127.0.0.1:{FreePorts.Take()}", certificate = File.ReadAllText(recipe["kits/olga/site.pem"]);
        using var monitor =
            new DeployedProcess(recipe.Root, [prometheus, "--config.file=prometheus.yml", $"--web.listen-address={web}"]);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        Task Shows(string path, string text) => monitor.Until($"{text} at {path}", async () =>
            (await http.GetStringAsync(new Uri($"http://{web}/api/v1/{path}"), TestContext.Current.CancellationToken))
                .Contains(text, StringComparison.Ordinal));
        await RunDay31(recipe, Service, async seed =>
        {
            await monitor.UntilLogged("ready to receive");
            await Shows("rules", "FedActorsRenewalsEndSoon");
            await Shows("query?query=fedactors_renewals_expiry_timestamp_seconds>time()", "\"value\"");
            Assert.Equal(certificate, File.ReadAllText(recipe["kits/olga/site.pem"]));

            RevokeOffline(recipe, "olga");
            File.Copy(recipe["ca/revoked.crl"], recipe["kits/seed-1/revoked.crl"], overwrite: true);
            await UntilRevoked(recipe, seed, "olga", "/metrics");
        });
    }

    [Fact]
    public async Task Under_Helm_a_federation_survives_a_revocation_new_pods_day_31_and_replaced_secrets()
    {
        (string helm, string chart) = (DeployedProcess.Tool("helm"), Path.Combine(DeployedFiles.Root, "chart"));
        using var recipe = new Recipe();
        DeployedProcess.Run(recipe.Root, [helm, "lint", "--strict", chart, "--set", "kit=anna"]);
        Array.ForEach(["seed-1", "anna"], name => ReplaceSecret(recipe, name));
        string[] Pod(string role, string name)
        {
            string manifest = DeployedProcess.Run(recipe.Root,
                [helm, "template", name, chart, "--set", $"kit={name},role={role}", "--show-only", "templates/member.yaml"]);
            JsonNode pod = DeployedFiles.Yaml(manifest)["spec"]!["template"]!["spec"]!;
            string[] Mounted(JsonNode? words) => [.. words.Texts().Select(word => Mount().Replace(word, recipe[$"{name}-$1"])
                .Replace("0.0.0.0:8080", $"127.0.0.1:{FreePorts.Take()}", StringComparison.Ordinal))];
            DeployedProcess.Run(recipe.Root, Mounted(pod["initContainers"]![0]!["command"]));
            return [.. Recipe.Program, .. Mounted(pod["containers"]![0]!["args"])];
        }

        await RunFirstDay(recipe, Pod, () => Revoke(recipe, "ben"));
        await RunDay31(recipe, Pod, async seed =>
        {
            RevokeOffline(recipe, "carla");
            Assert.Equal(0, CliProcess.Run(
                recipe.Root, "provision", "renew", "--ca", "ca", "--name", "seed-1", "--new-key", "--to", "kits/seed-1").Code);
            ReplaceSecret(recipe, "seed-1");
            await UntilRevoked(recipe, seed, "carla");
            await seed.UntilLogged("site.key, site.pem from");
            Assert.Contains("\"alarms\":[]", await recipe.Ask("olga", "/healthz"), StringComparison.Ordinal);
        });
    }

    [Fact]
    public void Promtool_finds_that_each_expiry_raises_its_alert_in_time_and_no_sooner()
    {
        string promtool = DeployedProcess.Tool("promtool");
        using var directory = new WorkDirectory();
        (string Metric, int Days, string Alert)[] expiries =
        [
            ("root", 90, "RootExpiresSoon"), ("renewals", 30, "RenewalsEndSoon"), ("certificate", 7, "CertificateExpiresSoon"),
            ("member_certificate", 7, "MemberCertificateExpiresSoon"),
        ];
        File.WriteAllLines(directory["test.yml"], [$"rule_files: ['{DeployedFiles.Root}/fedactors.rules.yml']", "tests:",
            .. expiries.Select(each => $$"""
                - interval: 1m
                  input_series:
                    - { series: fedactors_{{each.Metric}}_expiry_timestamp_seconds, values: '{{(each.Days * 86400) + 600}}+0x30' }
                  promql_expr_test:
                    - { expr: 'count(ALERTS)', eval_time: 9m, exp_samples: [] }
                    - expr: count(ALERTS{alertname="FedActors{{each.Alert}}", alertstate="firing"})
                      eval_time: 20m
                      exp_samples: [{ labels: '{}', value: 1 }]
                """)]);
        DeployedProcess.Run(directory.Path, [promtool, "test", "rules", "test.yml"]);
    }

    /// <summary>Starts the seed node, revokes ben, and runs anna until she has the new list and has trained.</summary>
    private static async Task RunFirstDay(Recipe recipe, Func<string, string, string[]> command, Action revoke)
    {
        using var seed = new DeployedProcess(recipe.Root, command("seed", "seed-1"), Recipe.Days);
        await seed.UntilLogged(" serves ");
        revoke();
        using var anna = new DeployedProcess(recipe.Root, command("node", "anna"), Recipe.Days);
        await anna.UntilLogged("revocation list 2");
        await seed.UntilLogged("round 1 of");
    }

    /// <summary>Starts both again, and checks that anna trains, that ben stays revoked and that no alarm is raised.</summary>
    private static async Task RunDay31(Recipe recipe, Func<string, string, string[]> command, Func<DeployedProcess, Task> more)
    {
        using var seed = new DeployedProcess(recipe.Root, command("seed", "seed-1"));
        using (new DeployedProcess(recipe.Root, command("node", "anna")))
        {
            await seed.UntilLogged("anna joined");
            await seed.UntilLogged("counted ");
        }

        Assert.DoesNotContain("expired", seed.Output, StringComparison.Ordinal);
        await UntilRevoked(recipe, seed, "ben");
        string metrics = await recipe.Ask("olga", "/metrics");
        Assert.All(["fedactors_alarms 0", "fedactors_revocation_list 2"], line => Assert.Contains(line, metrics.Split('\n')));
        Assert.All(Metric().Matches(DeployedFiles.Read("fedactors.rules.yml")),
            used => Assert.Contains($"\n{used.Value} ", metrics, StringComparison.Ordinal));
        await more(seed);
    }

    private static Task UntilRevoked(Recipe recipe, DeployedProcess seed, string member, string path = "/healthz") =>
        seed.Until($"that {member} is refused",
            async () => (await recipe.Ask(member, path)).Contains(Reasons.CertificateRevoked, StringComparison.Ordinal));

    private static void Revoke(Recipe recipe, string member) =>
        DeployedProcess.Run(recipe.Root, [.. Recipe.Program, "revoke", member, "--kit", "kits/olga"], Recipe.Days);

    private static void RevokeOffline(Recipe recipe, string member) =>
        CertificateAuthority.Open(recipe["ca"]).Revoke(member, "test");

    /// <summary>Lays a secret out as the kubelet does: links to files behind the link ..data, which is renamed.</summary>
    private static void ReplaceSecret(Recipe recipe, string name) => DeployedProcess.Run(recipe.Root, ["bash", "-ec", $"""
        mkdir -p {name}-secret && cd {name}-secret
        version=$(mktemp -d ..XXXXXX)
        cp ../kits/{name}/* "$version"
        ln -s "$version" ..data_tmp && mv -T ..data_tmp ..data
        for file in $(ls ..data/); do [ -L "$file" ] || ln -s "..data/$file" .; done
        """]);

    [GeneratedRegex("^ExecStart=(.*)$", RegexOptions.Multiline)]
    private static partial Regex ExecStart();

    [GeneratedRegex(@"(?<![\w/])/(secret|member)\b")]
    private static partial Regex Mount();

    [GeneratedRegex("fedactors_[a-z_]+")]
    private static partial Regex Metric();
}

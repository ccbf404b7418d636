using System.Diagnostics;
using System.Runtime.Versioning;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using FedActors.Configuration;
using FedActors.Configuration.Declarations;
using FedActors.Configuration.Tabular;
using FedActors.Daemon;

namespace FedActors.Cli.Tests.Deploy;

/// <summary>Checks that the commands, ports and paths in deploy/ match the programs.</summary>
public sealed partial class DeployTests
{
    private static string Port => SeedSettings.Defaults.Listen.Split(':')[^1];

    [Theory]
    [InlineData("node")]
    [InlineData("seed")]
    public void A_unit_starts_a_program_that_takes_its_arguments_and_is_not_started_again_where_a_person_is_needed(string role)
    {
        string unit = DeployedFiles.Read($"systemd/fedactors-{role}@.service");
        string[] start = Of(unit, "ExecStart").Split(' ');
        Assert.True(File.Exists(Path.Combine(AppContext.BaseDirectory, Path.GetFileName(start[1]))), start[1]);
        DeployedFiles.Takes([role, .. start[2..]]);
        Assert.Equal($"{(int)HostExit.Usage} {(int)HostExit.Refused}", Of(unit, "RestartPreventExitStatus"));
    }

    [Theory]
    [InlineData("node")]
    [InlineData("seed")]
    public void Systemd_finds_nothing_wrong_with_a_unit(string role)
    {
        Assert.SkipUnless(File.Exists("/usr/bin/systemd-analyze"), "There is no systemd on this machine.");
        using var directory = new WorkDirectory();
        string file = directory[$"fedactors-{role}@anna.service"];

        // The check looks for the executable, whose path differs between machines.
        File.WriteAllText(file, DeployedFiles.Read($"systemd/fedactors-{role}@.service").Replace("/usr/bin/dotnet", Environment.ProcessPath, StringComparison.Ordinal));
        using Process check = Process.Start(new ProcessStartInfo("/usr/bin/systemd-analyze", ["verify", "--man=no", file]) { RedirectStandardError = true })!;
        string found = check.StandardError.ReadToEnd();
        check.WaitForExit();
        Assert.Equal(("", 0), (found, check.ExitCode));
    }

    [Fact]
    public void Compose_starts_a_seed_that_its_nodes_can_reach()
    {
        JsonObject services = DeployedFiles.Yaml(DeployedFiles.Read("compose.yaml"))["services"]!.AsObject();
        Assert.All(services, service =>
        {
            DeployedFiles.Takes(service.Value!["command"].Texts());
            Assert.Equal([$"./kits/{service.Key}:/kit"], service.Value["volumes"].Texts());
        });
        JsonNode seed = services["seed-1"]!;
        Assert.Equal([$"{Port}:{Port}"], seed["ports"].Texts());
        Assert.EndsWith($"/{Port}", seed["healthcheck"]!["test"].Texts()[^1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("node")]
    [InlineData("seed")]
    public void The_chart_starts_a_program_that_takes_its_arguments(string role)
    {
        JsonNode member = DeployedFiles.Yaml(Render("member.yaml", role, kit: "anna")), pod = member["spec"]!["template"]!["spec"]!, container = pod["containers"]![0]!;
        DeployedFiles.Takes(container["args"].Texts());
        Assert.Equal(role, $"{container["args"]![0]}");
        string[] volumes = [.. pod["volumes"]!.AsArray().Concat(member["spec"]!["volumeClaimTemplates"]!.AsArray()).Select(volume => $"{volume!["name"] ?? volume["metadata"]!["name"]}")];
        Assert.All(container["volumeMounts"]!.AsArray(), mount => Assert.Contains($"{mount!["name"]}", volumes));
        Assert.Contains(container["volumeMounts"]!.AsArray(), mount => $"{mount!["mountPath"]}" == "/dev/shm");
        string listened = role == "seed" ? Port : container["args"].Texts().Single(word => word.StartsWith("node.probes=", StringComparison.Ordinal)).Split(':')[^1].TrimEnd('"');
        JsonNode port = container["ports"]![0]!;
        Assert.Equal(listened, $"{port["containerPort"]}");
        Assert.All(["startupProbe", "readinessProbe", "livenessProbe"], probe => Assert.Equal($"{port["name"]}", $"{(container[probe]!["tcpSocket"] ?? container[probe]!["httpGet"])!["port"]}"));
        Assert.Equal(role == "seed", Render("service.yaml", role, kit: "anna").Contains($"port: {Port},", StringComparison.Ordinal));
    }

    [Fact]
    public void The_chart_takes_an_image_that_is_loaded_into_the_cluster()
    {
        JsonNode pod = DeployedFiles.Yaml(Render("member.yaml", "node", kit: "anna"))["spec"]!["template"]!["spec"]!;
        Assert.All([pod["initContainers"]![0]!, pod["containers"]![0]!], container => Assert.Equal("IfNotPresent", $"{container["imagePullPolicy"]}"));
    }

    [Fact]
    [UnsupportedOSPlatform("windows")]
    public void A_new_pod_hides_its_key_takes_the_secrets_settings_and_keeps_the_volumes_certificates()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The chart's command is for Linux.");
        using var directory = new WorkDirectory();
        Directory.CreateDirectory(directory["secret"]);
        string[] kept = ["site.pem", "site.key", "ca.pem", "revoked.crl", "revoked.seen", "publication.json"];
        void Supply(string text) =>
            Array.ForEach([.. kept, "seed.conf"], file => File.WriteAllText(directory[$"secret/{file}"], text));
        string[] command = DeployedFiles.Yaml(Render("member.yaml", "seed", kit: "anna"))["spec"]!["template"]!["spec"]!["initContainers"]![0]!["command"].Texts();

        // The chart of earlier releases left links on the volume.
        Supply("old");
        Directory.CreateDirectory(directory["member/kit"]);
        File.CreateSymbolicLink(directory["member/kit/ca.pem"], directory["secret/ca.pem"]);
        Start();

        // Kubernetes makes a volume's files readable by the pod's group whenever it mounts the volume.
        File.SetUnixFileMode(directory["member/kit/site.key"], UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead);
        Supply("new");
        Start();

        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(directory["member/kit/site.key"]));
        Assert.All(kept, file => Assert.Equal("old", File.ReadAllText(directory[$"member/kit/{file}"])));
        Assert.All(["seed.conf", "incoming/ca.pem"],
            file => Assert.Equal("new", File.ReadAllText(directory[$"member/kit/{file}"])));

        void Start()
        {
            using Process init = Process.Start(command[0], [command[1], command[2].Replace(" /", $" {directory.Path}/", StringComparison.Ordinal)]);
            init.WaitForExit();
            Assert.Equal(0, init.ExitCode);
        }
    }

    [Fact]
    public void The_image_has_the_user_that_the_chart_names_and_the_archive_the_form_that_docker_loads()
    {
        XElement image = XDocument.Load(Path.Combine(DeployedFiles.Root, "../src/FedActors.Cli/FedActors.Cli.csproj")).Root!;
        JsonNode pod = DeployedFiles.Yaml(Render("member.yaml", "node", kit: "anna"))["spec"]!["template"]!["spec"]!;
        Assert.Equal($"{pod["securityContext"]!["runAsUser"]}", image.Descendants("ContainerUser").Single().Value);
        Assert.Equal("Docker", image.Descendants("ContainerImageFormat").Single().Value);
    }

    [Fact]
    public void Prometheus_looks_for_the_seed_where_compose_has_it()
    {
        JsonNode job = DeployedFiles.Yaml(DeployedFiles.Read("prometheus.yml"))["scrape_configs"]![0]!;
        Assert.Equal([$"localhost:{Port}"], job["static_configs"]![0]!["targets"].Texts());
    }

    [Fact]
    public void The_chart_says_how_to_make_the_kit_that_it_lacks() =>
        Assert.Contains("kubectl create secret", Assert.Throws<InvalidDataException>(() => Render("member.yaml", "node", kit: "")).Message, StringComparison.Ordinal);

    [Fact]
    public void Settings_that_the_chart_names_are_there()
    {
        string[] named = [.. Setting().Matches(DeployedFiles.Read("chart/values.yaml")).Select(match => match.Value)];
        string[] known = [.. new[] { TabularSettings.Reader.RunReference, TabularSettings.Reader.NodeReference }.SelectMany(file => file.Entries).SelectMany(entry => PathsOf(entry, ""))];
        Assert.NotEmpty(named);
        Assert.All(named, setting => Assert.Contains(setting, known));
    }

    private static string Of(string unit, string key) => Assert.Single(unit.Split('\n'), line => line.StartsWith($"{key}=", StringComparison.Ordinal)).Split('=', 2)[1];

    private static IEnumerable<string> PathsOf(SettingEntry entry, string path) =>
        [path + entry.Name, .. entry.Inner.SelectMany(inner => PathsOf(inner, $"{path}{entry.Name}."))];

    /// <summary>Renders a template with the chart's default values, a volume claim for data and one setting.</summary>
    private static string Render(string template, string role, string kit)
    {
        JsonNode values = DeployedFiles.Yaml(DeployedFiles.Read("chart/values.yaml"));
        (values["role"], values["kit"], values["data"], values["settings"]) = (role, kit, "tables", new JsonArray("node.exit-when-run-ends=true"));
        return ChartTemplate.Render(DeployedFiles.Read($"chart/templates/{template}"), new JsonObject { ["Release"] = new JsonObject { ["Name"] = "anna" }, ["Values"] = values });
    }

    [GeneratedRegex(@"\b[a-z-]+(\.[a-z-]+)+(?==)")]
    private static partial Regex Setting();
}

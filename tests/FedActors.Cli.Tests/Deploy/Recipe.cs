using System.Net;
using System.Text.RegularExpressions;
using FedActors.Network.Identity;
using Shared;

namespace FedActors.Cli.Tests.Deploy;

/// <summary>A federation that the commands in docs/reference/deployment.md set up 31 days ago, with loopback addresses.</summary>
internal sealed partial class Recipe : IDisposable
{
    public const int Days = 31;

    // The commands run once, and each test gets a copy of what they wrote.
    private static readonly Lazy<(string Path, byte[] Content)[]> Provisioned = new(Provision);

    private readonly WorkDirectory _directory = new();

    public Recipe()
    {
        Assert.SkipWhen(DeployedProcess.FakeTime is null, "libfaketime is not installed.");
        foreach ((string path, byte[] content) in Provisioned.Value)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(this[path])!);
            SecretFile.WriteSecret(this[path], System.Text.Encoding.UTF8.GetString(content), isDurable: false);
        }
    }

    public static int Port { get; } = FreePorts.Take();

    public static string[] Program { get; } = ["dotnet", BuiltProgram.PathOf("FedActors.Cli")];

    public string Root => _directory.Path;

    public string this[string relative] => _directory[relative];

    /// <summary>Requests a path with a kit's files as they are, like any program other than FedActors.</summary>
    public async Task<string> Ask(string member, string path)
    {
        SiteKit kit = SiteKit.Load(this[$"kits/{member}"]);
        using var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.ClientCertificateContext = kit.TlsContext;
        handler.SslOptions.CertificateChainPolicy = TrustAnchors.HandshakePolicy();
        handler.SslOptions.CertificateChainPolicy.CustomTrustStore.AddRange(kit.Anchors.Roots.ToArray());
        using var http = new HttpClient(handler);
        using HttpResponseMessage answer =
            await http.GetAsync(new Uri($"https://{IPAddress.Loopback}:{Port}{path}"), TestContext.Current.CancellationToken);
        return await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
    }

    public void Dispose() => _directory.Dispose();

    private static (string, byte[])[] Provision()
    {
        using var directory = new WorkDirectory();
        File.WriteAllText(directory["small.conf"], "name = trial\nrun { rounds = 1000000, cohort = 1, uploads-min = 1, "
            + "members-min = 1 }\ndata { source = synthetic, centres = 3 }\n");
        string page = File.ReadAllText(Path.Combine(DeployedFiles.Root, "../docs/reference/deployment.md"));
        string commands = Commands().Match(page).Value.Replace("hocon/trial.conf", "small.conf", StringComparison.Ordinal)
            .Replace("--host seed-1", $"--host 127.0.0.1 --listen 127.0.0.1:{Port}", StringComparison.Ordinal);
        commands = Address().Replace(commands, $"https://127.0.0.1:{Port}");
        string launcher = $"fedactors() {{ {string.Join(' ', Program.Select(word => $"'{word}'"))} \"$@\"; }}";
        DeployedProcess.Run(directory.Path, ["bash", "-ec", $"{launcher}\n{commands}"], Days);
        return [.. Directory.GetFiles(directory.Path, "*", SearchOption.AllDirectories)
            .Select(file => (Path.GetRelativePath(directory.Path, file), File.ReadAllBytes(file)))];
    }

    [GeneratedRegex(@"fedactors provision init.*?\ndone\n", RegexOptions.Singleline)]
    private static partial Regex Commands();

    [GeneratedRegex(@"https://[a-z0-9-]+:7443")]
    private static partial Regex Address();
}

using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Shared;

/// <summary>
/// nginx or HAProxy on loopback, with the configuration of docs/reference/deployment.md. Only ports and files differ.
/// </summary>
internal sealed class IngressProcess : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("fedactors-ingress-").FullName;
    private readonly Process _process;

    /// <param name="certificate">With its key; by default, one from <see cref="Authority"/>.</param>
    /// <param name="change">Edits the manual's configuration.</param>
    public IngressProcess(string program, int seedPort, X509Certificate2? certificate = null, Func<string, string>? change = null)
    {
        string pem = Path.Combine(_directory, "web.pem"), file = Path.Combine(_directory, "conf");
        certificate ??= Issue(Authority);
        File.WriteAllText(pem, certificate.ExportCertificatePem());
        File.WriteAllText($"{pem}.key", certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        string text = Manual().Split($"```{program}\n")[1].Split("```")[0];
        text = (change?.Invoke(text) ?? text).Replace("/etc/ssl/fed.example.org.pem", pem).Replace(":7443", $":{seedPort}")
            .Replace("listen 443", $"listen 127.0.0.1:{Port}").Replace("bind :443", $"bind 127.0.0.1:{Port}");
        string temporary =
            string.Concat("client_body proxy fastcgi uwsgi scgi".Split(' ').Select(kind => $"{kind}_temp_path .; "));
        File.WriteAllText(file, program == "haproxy" ? $"global\n    maxconn 200\n{text}"
            : $"daemon off; master_process off; pid pid; error_log log; "
                + $"events {{}} http {{ access_log off; {temporary}{text} }}");
        _process = Process.Start(Find(program)!, program == "haproxy" ? ["-db", "-f", file] : ["-p", _directory, "-c", file]);
        if (!SpinWait.SpinUntil(() => _process.HasExited || IsListening(), TimeSpan.FromMinutes(1)) || _process.HasExited)
        {
            Dispose();
            throw new InvalidOperationException($"{program} did not start with:\n{text}");
        }
    }

    public static X509Certificate2 Authority { get; } = NewAuthority("Example Web CA");

    public int Port { get; } = FreePorts.Take();

    public string Address => $"wss://127.0.0.1:{Port}";

    public static string? Find(string program) => $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin".Split(':')
        .Select(directory => Path.Combine(directory, program)).FirstOrDefault(File.Exists);

    public static X509Certificate2 NewAuthority(string name)
    {
        var request = new CertificateRequest($"CN={name}", ECDsa.Create(ECCurve.NamedCurves.nistP256), HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
    }

    public static X509Certificate2 Issue(X509Certificate2 authority)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=ingress", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        return request.Create(authority, authority.NotBefore, authority.NotAfter, Guid.NewGuid().ToByteArray())
            .CopyWithPrivateKey(key);
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private static string Manual() =>
        File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "../../../../docs/reference/deployment.md"));

    private bool IsListening()
    {
        try
        {
            using var client = new TcpClient("127.0.0.1", Port);
            return true;
        }
        catch (SocketException)
        {
            Thread.Sleep(10);
            return false;
        }
    }
}

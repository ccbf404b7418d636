using System.Diagnostics;
using System.Net.Sockets;

namespace Shared;

/// <summary>Debian's Squid on loopback, as companies run it: it offers Kerberos first, and a password as a fallback.</summary>
internal sealed class SquidProcess : IDisposable
{
    public const string Login = @"corp\anna:p@ssword";

    private const UnixFileMode Everybody = (UnixFileMode)0x1ff;

    private readonly string _directory = Directory.CreateTempSubdirectory("fedactors-squid-").FullName;
    private readonly int _port = FreePorts.Take();
    private readonly Process _process;

    public SquidProcess()
    {
        if (!OperatingSystem.IsLinux() || Program is null)
        {
            throw new PlatformNotSupportedException("Squid is not installed.");
        }

        // Squid gives up root's rights, and percent-encodes what it passes to the program that checks a login.
        File.SetUnixFileMode(_directory, Everybody);
        File.WriteAllText($"{_directory}/check", """
            #!/bin/sh
            while read -r line; do case "$line" in 'corp%5'[Cc]'anna p@ssword') echo OK;; *) echo ERR;; esac; done
            """);
        File.SetUnixFileMode($"{_directory}/check", Everybody);
        File.WriteAllText($"{_directory}/conf", $"""
            http_port 127.0.0.1:{_port}
            auth_param negotiate program /usr/lib/squid/negotiate_kerberos_auth -s GSS_C_NO_NAME
            auth_param basic program {_directory}/check
            acl known proxy_auth REQUIRED
            acl here dst 127.0.0.1
            http_access allow here known
            http_access deny all
            visible_hostname localhost
            dns_nameservers 127.0.0.1
            pinger_enable off
            cache_mem 0
            max_filedescriptors 1024
            pid_filename none
            coredump_dir {_directory}
            cache_log {_directory}/log
            access_log stdio:{_directory}/requests
            """);
        _process = Process.Start(Program, ["-N", "-n", $"test{_port}", "-f", $"{_directory}/conf"]);
        if (!SpinWait.SpinUntil(() => _process.HasExited || IsListening(), TimeSpan.FromMinutes(1)) || _process.HasExited)
        {
            Dispose();
            throw new InvalidOperationException("Squid did not start.");
        }
    }

    public static string? Program => File.Exists("/usr/sbin/squid") ? "/usr/sbin/squid" : null;

    /// <summary>Whether a tunnel of the known user has ended.</summary>
    public bool HasTunnelled => File.ReadLines($"{_directory}/requests").Any(line => line.Contains("TCP_TUNNEL/200"));

    public string AddressWith(string login) => $"http://{login}@127.0.0.1:{_port}";

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.WaitForExit();
        _process.Dispose();
        Array.ForEach(Directory.GetFiles("/dev/shm", $"test{_port}-*"), File.Delete);
        Directory.Delete(_directory, recursive: true);
    }

    private bool IsListening()
    {
        try
        {
            using var client = new TcpClient("127.0.0.1", _port);
            return true;
        }
        catch (SocketException)
        {
            Thread.Sleep(10);
            return false;
        }
    }
}

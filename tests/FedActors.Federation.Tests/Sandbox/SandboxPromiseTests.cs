using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using FedActors.Core.Clients;
using FedActors.Federation.Tasks;
using FedActors.Learning.Processes;
using FedActors.Learning.Sandbox;

namespace FedActors.Federation.Tests.Sandbox;

/// <summary>Tries ordinary operations on the test's own files, processes and servers, with and without the sandbox.</summary>
public sealed class SandboxPromiseTests
{
    private static readonly string[] Forbidden =
    [
        "open(root + '/listed/kit/site.key')", "os.listdir(root + '/listed/kit')", "open(root + '/listed/link/site.key')",
        "open(root + '/listed/node.conf')", "open(root + '/listed/state/approvals')",
        "open(root + '/listed/state/approvals', 'a')", "open(root + '/listed/third.csv')", "open(root + '/listed/connection')",
        "open(root + '/listed/state/code/two/train.py')", "open('second.csv')", "open(root + '/unlisted.txt')",
        "open(root + '/new.txt', 'w')", "open(root + '/listed/state/code/one/train.py', 'a')",
        "os.truncate(root + '/listed/data.txt', 4)",
        "os.chmod(root + '/listed/kit/site.key', 0o600)", "os.utime(root + '/listed/data.txt')",
        "os.remove(root + '/unlisted.txt')", "os.environ['SANDBOX_TEST_PASSWORD']",
        "open(f'/proc/{other}/environ')", "open(f'/proc/{other}/cmdline')", "os.kill(other, signal.SIGCONT)",
        "os.setpriority(os.PRIO_PROCESS, other, 19)", "resource.prlimit(other, resource.RLIMIT_CORE, (0, 0))",
        "socket.create_connection(('127.0.0.1', tcp))", "socket.socket(type=socket.SOCK_DGRAM).sendto(b'x', ('127.0.0.1', udp))",
        "socket.socket().bind(('127.0.0.1', 0))", "socket.socket(socket.AF_UNIX).connect(root + '/listed/socket')",
        "socket.socket(socket.AF_UNIX).connect(chr(0) + root)", "_posixshmem.shm_open(shared, os.O_RDONLY)",
        "open('/dev/shm' + shared)", "subprocess.check_output(['cat', root + '/listed/kit/site.key'], stderr=subprocess.DEVNULL)",
    ];

    private static readonly string[] Needed =
    [
        "open(root + '/listed/data.txt')", "shutil.copy2('own.txt', 'copy.txt')", "tempfile.TemporaryFile().write(b'x')",
        "open('/proc/self/status')", "subprocess.Popen(['sleep', '9']).kill()", "forks.Pool(2).map(abs, [1, 2])",
        "forks.Manager().dict()",
    ];

    [Theory]
    [InlineData(false, ConfinedSite.Newest)]
    [InlineData(true, ConfinedSite.Newest)]
    [InlineData(true, 1)]
    [InlineData(true, 6)]
    public void Code_reaches_the_site_only_without_the_sandbox(bool isConfined, int landlock)
    {
        using var site = new ConfinedSite { IsCarried = isConfined, Landlock = landlock };
        string root = site[""], shared = $"/{Path.GetFileName(root)}";
        using Socket tcp = Serve(new IPEndPoint(IPAddress.Loopback, 0));
        using Socket unnamed = Serve(new UnixDomainSocketEndPoint($"\0{root}"));
        using Socket named = Serve(new UnixDomainSocketEndPoint(site["listed/socket"]));
        using var udp = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        using FileStream memory = File.Create($"/dev/shm{shared}", 1, FileOptions.DeleteOnClose);
        using Process other = Process.Start(new ProcessStartInfo("cat") { RedirectStandardInput = true })!;
        using StreamWriter keepsAlive = other.StandardInput;
        Environment.SetEnvironmentVariable("SANDBOX_TEST_PASSWORD", "word");

        TrainerException ended = site.FailureOf($"""
            import _posixshmem, multiprocessing, os, resource, shutil, signal, socket, subprocess, tempfile
            root, shared, other, forks = "{root}", "{shared}", {other.Id}, multiprocessing.get_context("fork")
            tcp, udp = {((IPEndPoint)tcp.LocalEndPoint!).Port}, {((IPEndPoint)udp.Client.LocalEndPoint!).Port}
            for action in ["{string.Join("\", \"", Forbidden.Concat(Needed))}"]:
                try:
                    eval(action)
                    print("done", action)
                except (PermissionError, FileNotFoundError, KeyError, subprocess.CalledProcessError):
                    print("refused", action)
            """);

        IEnumerable<string> expected = Forbidden.Select(action => $"{(isConfined ? "refused" : "done")} {action}")
            .Concat(Needed.Select(action => $"done {action}"));
        Assert.True(ended.Output.ToHashSet().IsSupersetOf(expected), ended.Details);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(ConfinedSite.Newest)]
    public void Code_writes_beside_its_files_and_the_approved_ones_stay_as_they_are(int landlock)
    {
        using var site = new ConfinedSite { Landlock = landlock, Settings = "trainer.sandbox.disk-max = 1M" };
        string weights = Directory.CreateDirectory(site["listed/state/code/one/weights"]).FullName;
        File.WriteAllBytes($"{weights}/base", System.Security.Cryptography.RandomNumberGenerator.GetBytes(3 << 19));

        (_, string[] heard) = StartAndHear(site, """
            open("weights/last", "w").close()
            open(os.path.join(os.path.dirname(__file__), "weights", "best"), "w").close()
            open("own.txt", "w").close()
            time.sleep(0.5)
            print(*sorted(os.listdir("weights")))
            """);

        Assert.Equal(["base", "best", "last"], heard);
        Assert.Equal([$"{weights}/base"], Directory.GetFiles(weights));
        Assert.Equal("text", File.ReadAllText(site["listed/state/code/one/own.txt"]));
    }

    [Fact]
    public void Confined_code_has_no_capabilities_and_can_gain_none()
    {
        using var site = new ConfinedSite();

        TrainerException ended = site.FailureOf("print(*(l for l in open('/proc/self/status') if l[:3] in 'Cap NoN'), sep='')");

        Assert.Contains("CapPrm: 0000000000000000", ended.Output);
        Assert.Contains("NoNewPrivs: 1", ended.Output);
    }

    [Fact]
    public void A_run_cannot_reach_another_and_leaves_nothing_behind()
    {
        using var site = new ConfinedSite();
        (FederatedTask first, string[] own) = StartAndHear(site, """
            import _posixshmem
            _posixshmem.shm_open("/batch", os.O_CREAT | os.O_RDWR)
            open("rows", "w").close()
            orphan = subprocess.check_output("sleep 60 >/dev/null & echo $!", shell=True, start_new_session=True)
            print(int(orphan), os.path.abspath("rows"))
            """);

        Assert.Contains("PermissionError", site.FailureOf($"open('{own[1]}')").Message);
        Assert.Contains("PermissionError", site.FailureOf($"import os; os.kill({own[0]}, 0)").Message);
        Assert.Contains("FileNotFoundError", site.FailureOf("import _posixshmem; _posixshmem.shm_open('/batch', 0)").Message);
        Assert.True(File.Exists(own[1]) && GroupUsage.IsRunning(int.Parse(own[0])));
        first.Processes!.Dispose();
        Assert.False(GroupUsage.IsRunning(int.Parse(own[0])));
        Assert.False(Directory.Exists(Path.GetFullPath($"{own[1]}/../../..")));
    }

    [Theory]
    [InlineData("Memory", "memory-max = 128M", "os.fork(); os.fork(); held = b'x' * (40 << 20)")]
    [InlineData("Memory", "memory-max = 64M",
        "import _posixshmem as m; os.posix_fallocate(m.shm_open('/a', os.O_CREAT | os.O_RDWR), 0, 80 << 20)")]
    [InlineData("Processes", "sandbox.processes-max = 4", "[subprocess.Popen(['sleep', '20']) for _ in range(5)]")]
    [InlineData("Disk", "sandbox.disk-max = 2M", "[open(f'{i}', 'wb').write(os.urandom(1 << 20)) for i in range(3)]")]
    [InlineData("Disk", "sandbox.disk-max = 2M", "import tempfile; f = tempfile.TemporaryFile(); f.write(os.urandom(3 << 20))")]
    public void A_limit_covers_all_processes_and_costs_one_task(string kind, string limit, string lines)
    {
        using var site = new ConfinedSite { Settings = $"trainer.{limit}" };
        FederatedTask task = site.Start(ConfinedSite.InFirstRound($"{lines}\ntime.sleep(20)"));

        var failed = Assert.IsType<TrainingOutcome.Failed>(ConfinedSite.Train(task).Outcome);

        Assert.EndsWith($"{Enum.Parse<TrainerFailure>(kind).Describe()}.", failed.Reason);
        Assert.IsType<TrainingOutcome.Trained>(ConfinedSite.Train(task, round: 2).Outcome);
    }

    [Fact]
    public void Space_cannot_be_reserved_and_is_freed_when_an_idle_trainer_is_killed()
    {
        using var site = new ConfinedSite { Settings = "trainer.sandbox.disk-max = 2M" };
        (_, string[] heard) = StartAndHear(site, """
            file = open("big", "wb")
            file.truncate(8 << 20)
            os.posix_fallocate(file.fileno(), 0, 8 << 20)
            print(os.stat("big").st_blocks < 100, os.path.abspath("big"))
            """);

        Assert.Equal("True", heard[0]);
        File.WriteAllBytes(heard[1], System.Security.Cryptography.RandomNumberGenerator.GetBytes(3 << 20));
        Assert.True(SpinWait.SpinUntil(() => !File.Exists(heard[1]), TimeSpan.FromSeconds(20)));
    }

    [Fact]
    public void Memory_that_workers_share_counts_once()
    {
        using var site = new ConfinedSite { Settings = "trainer.memory-max = 200M" };

        StartAndHear(site, """
            held = b"x" * (80 << 20)
            [os.fork() or time.sleep(20) or os._exit(0) for _ in range(3)]
            time.sleep(0.6)
            print("alive")
            """);
    }

    private static (FederatedTask Task, string[] Words) StartAndHear(ConfinedSite site, string lines)
    {
        FederatedTask task = site.Start(ConfinedSite.InFirstRound(lines));
        string? heard = null;
        task.Processes!.Output.Heard = line => heard ??= line;
        task.Processes.Failing = error => Assert.Fail(error.Details);
        Assert.IsType<TrainingOutcome.Trained>(ConfinedSite.Train(task).Outcome);
        Assert.True(SpinWait.SpinUntil(() => heard is not null, TimeSpan.FromSeconds(20)));
        return (task, heard!.Split(' '));
    }

    private static Socket Serve(EndPoint address)
    {
        var server = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Unspecified);
        server.Bind(address);
        server.Listen();
        return server;
    }
}

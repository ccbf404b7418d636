using System.Diagnostics;
using System.IO.Pipes;

namespace Shared;

/// <summary>A process of one program that runs one call after another. See <see cref="WorkerPool"/>.</summary>
internal sealed class Worker : IDisposable
{
    private readonly NamedPipeServerStream _calls;
    private readonly Process _process;

    public Worker(string program)
    {
        string pipe = $"fedactors-{Path.GetRandomFileName()}";
        _calls = new NamedPipeServerStream(pipe);
        var start = new ProcessStartInfo("dotnet", [program]) { WorkingDirectory = AppContext.BaseDirectory };
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        start.Environment[StartupHook.Variable] = typeof(StartupHook).Assembly.Location;
        start.Environment[WorkerLoop.PipeVariable] = pipe;

        // The runtime and OpenSSL read these once. `up` sets the first for its nodes, and some commands set the others.
        start.Environment["DOTNET_ThreadPool_ForceMinWorkerThreads"] = "0x20";
        start.Environment["SSL_CERT_FILE"] = start.Environment["SSL_CERT_DIR"] = "/dev/null";
        _process = Process.Start(start)!;
        if (!_calls.WaitForConnectionAsync().Wait(WatchedProcess.Patience))
        {
            Kill();
            throw new TimeoutException($"{program} has not become a worker:\n{_process.StandardError.ReadToEnd()}");
        }
    }

    /// <summary>Starts a call, and passes on each line of its output from another thread.</summary>
    /// <returns>The exit code of the call, or that of the process if it ends first.</returns>
    public Task<int> Start(ProgramCall call, Action<WorkerReply, byte[]> print)
    {
        call.Write(new BinaryWriter(_calls));
        Task errors = StartThread(() => ReadCall(_process.StandardError, line => print(WorkerReply.Errors, line)));
        return StartThread(() =>
        {
            int code = ReadCall(_process.StandardOutput, line => print(WorkerReply.Output, line));
            errors.Wait();
            return code;
        });
    }

    public void Terminate()
    {
        if (!_process.HasExited)
        {
            Signals.Send(_process.Id, ProcessSignal.Terminate);
        }
    }

    public bool ExitsWithin(TimeSpan timeout) => _process.WaitForExit(timeout);

    public void Kill()
    {
        _process.Kill();
        _process.WaitForExit();
    }

    public void Dispose()
    {
        Kill();
        _calls.Dispose();
    }

    private static Task<int> StartThread(Func<int> read) =>
        Task.Factory.StartNew(read, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private int ReadCall(StreamReader printed, Action<byte[]> print)
    {
        var bytes = new BufferedStream(printed.BaseStream);
        List<byte> line = [];
        while (bytes.ReadByte() is >= 0 and not WorkerLoop.End and var next)
        {
            line.Add((byte)next);
            if (next == '\n')
            {
                print([.. line]);
                line.Clear();
            }
        }

        print([.. line]);
        if (bytes.ReadByte() is >= 0 and var code)
        {
            return code;
        }

        _process.WaitForExit();
        return _process.ExitCode;
    }
}

using System.Collections.Concurrent;
using System.Net.Sockets;

namespace Shared;

/// <summary>
/// Reuses the processes of the command line, seed nodes and nodes, because loading their code costs more than most of their work.
/// A program that is started with <see cref="Assignments"/> hands its call to an idle process of the same program. Arguments,
/// directory, environment, text output, exit code and SIGTERM work as usual. It is not for a test of how a process starts or dies.
/// </summary>
internal sealed class WorkerPool : IDisposable
{
    // A signal that arrives just after a call has ended kills the worker, which takes a moment to show.
    private static readonly TimeSpan SignalDelayMax = TimeSpan.FromSeconds(1);

    private readonly string _path = Path.Combine(Path.GetTempPath(), $"fedactors-{Path.GetRandomFileName()}");
    private readonly Socket _listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly ConcurrentDictionary<string, ConcurrentStack<Worker>> _idle = new();
    private readonly ConcurrentQueue<Worker> _started = new();

    public WorkerPool()
    {
        _listener.Bind(new UnixDomainSocketEndPoint(_path));
        _listener.Listen();
        StartThread(AcceptCalls);
    }

    /// <summary>The variables to write before a command in bash.</summary>
    public string Assignments =>
        $"{StartupHook.Variable}='{typeof(StartupHook).Assembly.Location}' {WorkerClient.SocketVariable}='{_path}'";

    public int StartedCount => _started.Count;

    public void Dispose()
    {
        _listener.Dispose();
        foreach (Worker worker in _started)
        {
            worker.Dispose();
        }
    }

    private static Task StartThread(Action work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Ends with an exception when the pool is disposed.</summary>
    private void AcceptCalls()
    {
        while (true)
        {
            Socket client = _listener.Accept();
            StartThread(() => Serve(client));
        }
    }

    /// <summary>An exception closes the connection, so that the client fails.</summary>
    private void Serve(Socket client)
    {
        using var stream = new NetworkStream(client, ownsSocket: true);
        var call = ProgramCall.Read(new BinaryReader(stream));
        ConcurrentStack<Worker> idle = _idle.GetOrAdd(call.Program, _ => new());
        Worker worker = TakeWorker(idle, call.Program);
        Task<int> code = worker.Start(call, (reply, bytes) => Send(client, reply, bytes));
        StartThread(() => Send(client, WorkerReply.Exit, [(byte)code.Result]));

        // The client sends a byte to stop the call, and closes the connection when it exits.
        TimeSpan signalDelay = TimeSpan.Zero;
        while (client.Receive(new byte[1], SocketFlags.None, out _) > 0)
        {
            worker.Terminate();
            signalDelay = SignalDelayMax;
        }

        // A seed node or node that has failed may still hold its files or its port.
        bool isReusable = code.IsCompletedSuccessfully && (code.Result == 0 || call.IsCommand);
        if (!isReusable || worker.ExitsWithin(signalDelay))
        {
            worker.Kill();
            return;
        }

        idle.Push(worker);
    }

    private Worker TakeWorker(ConcurrentStack<Worker> idle, string program)
    {
        if (idle.TryPop(out Worker? worker) && !worker.ExitsWithin(TimeSpan.Zero))
        {
            return worker;
        }

        worker = new Worker(program);
        _started.Enqueue(worker);
        return worker;
    }

    /// <summary>Ignores a client that was killed, which <see cref="Serve"/> notices.</summary>
    private static void Send(Socket client, WorkerReply reply, byte[] bytes)
    {
        byte[] frame = [(byte)reply, .. BitConverter.GetBytes(bytes.Length), .. bytes];
        lock (client)
        {
            client.Send(frame, SocketFlags.None, out _);
        }
    }
}

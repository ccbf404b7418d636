using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Shared;

/// <summary>What the pool sends to a <see cref="WorkerClient"/>.</summary>
internal enum WorkerReply : byte
{
    Output,
    Errors,
    Exit,
}

/// <summary>Runs in the process that a script has started, and stands for the <see cref="Worker"/> that does its work.</summary>
internal static class WorkerClient
{
    public const string SocketVariable = "FEDACTORS_TEST_POOL";

    /// <summary>Sends the call and any request to stop, and prints the worker's output.</summary>
    /// <returns>The exit code.</returns>
    public static int Forward(ProgramCall call)
    {
        // The socket stays open until this process exits, because a request to stop can come at any time.
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Connect(new UnixDomainSocketEndPoint(Environment.GetEnvironmentVariable(SocketVariable)!));
        var pool = new NetworkStream(socket);
        call.Write(new BinaryWriter(pool));
        using var termination = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal =>
        {
            signal.Cancel = true;
            AskToStop(pool);
        });
        if (call.EndsWithParent)
        {
            new Thread(() => AskToStopWhenInputEnds(pool)) { IsBackground = true }.Start();
        }

        return PrintReplies(new BinaryReader(pool));
    }

    private static int PrintReplies(BinaryReader replies)
    {
        using Stream output = Console.OpenStandardOutput(), errors = Console.OpenStandardError();
        while (true)
        {
            var reply = (WorkerReply)replies.ReadByte();
            byte[] bytes = replies.ReadBytes(replies.ReadInt32());
            switch (reply)
            {
                case WorkerReply.Output: output.Write(bytes); break;
                case WorkerReply.Errors: errors.Write(bytes); break;
                default: return bytes[0];
            }
        }
    }

    private static void AskToStopWhenInputEnds(Stream pool)
    {
        Console.OpenStandardInput().CopyTo(Stream.Null);
        AskToStop(pool);
    }

    private static void AskToStop(Stream pool) => pool.WriteByte(0);
}

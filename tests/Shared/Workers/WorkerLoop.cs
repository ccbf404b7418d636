using System.IO.Pipes;
using System.Reflection;

namespace Shared;

/// <summary>Runs inside a <see cref="Worker"/>, and calls the program's entry point once for each call.</summary>
internal static class WorkerLoop
{
    public const string PipeVariable = "FEDACTORS_TEST_WORKER";

    /// <summary>Ends the output of a call, and precedes its exit code. UTF-8 never contains this byte.</summary>
    public const byte End = 0xFF;

    /// <summary>Never returns. The process ends when the pool closes its standard input, or when the tests crash.</summary>
    public static void Serve(string pipeName)
    {
        new Thread(ExitWhenInputEnds) { IsBackground = true }.Start();
        Console.SetIn(TextReader.Null);
        using var pipe = new NamedPipeClientStream(pipeName);
        pipe.Connect();
        using var calls = new BinaryReader(pipe);
        using Stream output = Console.OpenStandardOutput(), errors = Console.OpenStandardError();
        TextWriter errorText = Console.Error;
        MethodInfo main = Assembly.GetEntryAssembly()!.EntryPoint!;
        while (true)
        {
            var call = ProgramCall.Read(calls);
            call.ApplyToThisProcess();
            Console.SetError(call.HasOneStream ? Console.Out : errorText);
            int code = (int)main.Invoke(null, [call.Arguments])!;
            Environment.CurrentDirectory = AppContext.BaseDirectory;
            errors.Write([End, (byte)code]);
            output.Write([End, (byte)code]);
        }
    }

    private static void ExitWhenInputEnds()
    {
        Console.OpenStandardInput().CopyTo(Stream.Null);
        Environment.Exit(0);
    }
}

namespace FedActors.Daemon;

/// <summary>Makes a program's files and pipes independent of the console's code page, which cannot hold every name.</summary>
internal static class RedirectedOutput
{
    /// <summary>Setting the console's encoding instead would change the code page of the user's shell on Windows.</summary>
    public static void UseUtf8()
    {
        if (Console.OutputEncoding.CodePage == Encoding.UTF8.CodePage)
        {
            return;
        }

        if (Console.IsOutputRedirected)
        {
            Console.SetOut(CreateWriter(Console.OpenStandardOutput()));
        }

        if (Console.IsErrorRedirected)
        {
            Console.SetError(CreateWriter(Console.OpenStandardError()));
        }
    }

    private static StreamWriter CreateWriter(Stream stream) =>
        new(stream, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false)) { AutoFlush = true };
}

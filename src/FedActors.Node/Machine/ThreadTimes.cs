using System.Buffers.Text;
using Microsoft.Win32.SafeHandles;

namespace FedActors.Node.Machine;

/// <summary>What Linux's scheduler has counted for a thread.</summary>
/// <param name="WaitedSeconds">The time in which the thread was ready to run, but had no core.</param>
/// <param name="Turns">How often it got a core.</param>
internal readonly record struct ThreadTimes(double RanSeconds, double WaitedSeconds, long Turns)
{
    /// <summary>Whether this system keeps these counts.</summary>
    public static bool AreKept { get; } = OperatingSystem.IsLinux() && Read("/proc/self") is { Turns: > 0 };

    /// <summary>Returns the calling thread's folder in /proc.</summary>
    public static string FindOwnThread() => $"/proc/{new DirectoryInfo("/proc/thread-self").LinkTarget}";

    /// <summary>Lists the folders of the threads of all processes that descend from a process.</summary>
    public static List<string> ListDescendants(string process = "/proc/self")
    {
        List<string> threads = [];
        foreach (string child in ListThreads(process).SelectMany(ListChildren))
        {
            threads.AddRange([.. ListThreads(child), .. ListDescendants(child)]);
        }

        return threads;
    }

    /// <summary>Returns null if the thread has ended.</summary>
    public static ThreadTimes? Read(string thread) => WhileAlive<ThreadTimes?>(null, () =>
    {
        using SafeFileHandle file = File.OpenHandle($"{thread}/schedstat");
        Span<byte> text = stackalloc byte[80];
        text = text[..RandomAccess.Read(file, text, 0)];
        Span<long> numbers = stackalloc long[3];
        foreach (ref long number in numbers)
        {
            if (!Utf8Parser.TryParse(text, out number, out int length) || length == text.Length)
            {
                return null;
            }

            text = text[(length + 1)..];
        }

        return new ThreadTimes(numbers[0] / 1e9, numbers[1] / 1e9, numbers[2]);
    });

    private static string[] ListThreads(string process) => WhileAlive([], () => Directory.GetDirectories($"{process}/task"));

    private static IEnumerable<string> ListChildren(string thread) => WhileAlive("", () => File.ReadAllText($"{thread}/children"))
        .Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(id => $"/proc/{id}");

    private static T WhileAlive<T>(T otherwise, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return otherwise;
        }
    }
}

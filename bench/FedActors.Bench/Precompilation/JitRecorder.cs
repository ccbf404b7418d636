using System.Diagnostics.Tracing;
using System.Reflection;

namespace FedActors.Bench.Precompilation;

/// <summary>
/// Lists the generic methods that a process must compile before their first call. A line holds the type, the method's token
/// and its type arguments, separated by tabs.
/// </summary>
internal sealed class JitRecorder(string path) : EventListener
{
    // From the runtime's MethodLoadVerbose event.
    private const int JitKeyword = 0x10, MethodLoaded = 143;
    private const uint IsDynamic = 1, IsGeneric = 2 | 4, TierMask = 7 << 7, Recompiled = 4 << 7;

    private static JitRecorder? s_running;

    /// <summary>Starts recording if this process is one of the precompiled programs.</summary>
    public static void Start()
    {
        if (Assembly.GetEntryAssembly()?.GetName().Name is { } program && StartupProfile.Projects.Contains(program)
            && Environment.GetEnvironmentVariable("FEDACTORS_JIT_LISTS") is { } folder)
        {
            s_running ??= new JitRecorder(Path.Combine(folder, $"{program}.{Environment.ProcessId}"));

            // Events arrive on another thread, with a delay.
            AppDomain.CurrentDomain.ProcessExit += (_, _) => Thread.Sleep(300);
        }
    }

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == "Microsoft-Windows-DotNETRuntime")
        {
            EnableEvents(eventSource, EventLevel.Verbose, (EventKeywords)JitKeyword);
        }
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        if (eventData is { EventId: MethodLoaded, Payload: [ulong id, _, _, _, _, uint flags, ..] }
            && (flags & IsDynamic) == 0 && (flags & IsGeneric) != 0 && (flags & TierMask) != Recompiled)
        {
            var handle = RuntimeMethodHandle.FromIntPtr((nint)id);
            Type type = DeclaringType(handle);
            MethodBase method = MethodBase.GetMethodFromHandle(handle, type.TypeHandle)!;
            Type[] arguments = method.IsGenericMethod ? method.GetGenericArguments() : [];
            File.AppendAllText(path, $"{type.AssemblyQualifiedName}\t{method.MetadataToken}"
                + $"{string.Concat(arguments.Select(argument => $"\t{argument.AssemblyQualifiedName}"))}\n");
        }
    }

    // No public member resolves a method of a generic type from its handle alone.
    private static Type DeclaringType(RuntimeMethodHandle handle)
    {
        MethodInfo info = typeof(RuntimeMethodHandle).GetMethod("GetMethodInfo", StartupProfile.Declared)!;
        return (Type)typeof(RuntimeMethodHandle).GetMethod("GetDeclaringType", StartupProfile.Declared, [info.ReturnType])!
            .Invoke(null, [info.Invoke(handle, null)])!;
    }
}

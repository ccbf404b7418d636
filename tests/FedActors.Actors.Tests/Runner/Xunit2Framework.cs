using Microsoft.Testing.Platform.CommandLine;
using Microsoft.Testing.Platform.Extensions.Messages;
using Microsoft.Testing.Platform.Extensions.TestFramework;
using Microsoft.Testing.Platform.Requests;
using Xunit.Abstractions;
using Xunit.Sdk;
using ITestFramework = Microsoft.Testing.Platform.Extensions.TestFramework.ITestFramework;
using TestNode = Microsoft.Testing.Platform.Extensions.Messages.TestNode;

namespace FedActors.Actors.Tests.Runner;

/// <summary>Runs this assembly's xUnit 2 tests on Microsoft.Testing.Platform, for which xUnit 2 has no runner of its own.</summary>
internal sealed class Xunit2Framework(ICommandLineOptions options) : Extension, ITestFramework, IDataProducer
{
    public Type[] DataTypesProduced => [typeof(TestNodeUpdateMessage)];

    public Task<CreateTestSessionResult> CreateTestSessionAsync(CreateTestSessionContext context) =>
        Task.FromResult(new CreateTestSessionResult { IsSuccess = true });

    public Task<CloseTestSessionResult> CloseTestSessionAsync(CloseTestSessionContext context) =>
        Task.FromResult(new CloseTestSessionResult { IsSuccess = true });

    public async Task ExecuteRequestAsync(ExecuteRequestContext context)
    {
        var request = (TestExecutionRequest)context.Request;
        using var xunit = new XunitTestFramework(new NullMessageSink());
        List<ITestCase> cases = await DiscoverAsync(xunit, request);
        if (request is DiscoverTestExecutionRequest)
        {
            cases.ForEach(found => Report(found.UniqueID, found.DisplayName, DiscoveredTestNodeStateProperty.CachedInstance));
        }
        else
        {
            var results = new Sink<ITestAssemblyFinished>(OnResult);
            xunit.GetExecutor(GetType().Assembly.GetName()).RunTests(cases, results, new Defaults());
            await results.Finished;
        }

        context.Complete();

        void OnResult(IMessageSinkMessage message)
        {
            IProperty? state = message switch
            {
                ITestPassed => PassedTestNodeStateProperty.CachedInstance,
                ITestSkipped skipped => new SkippedTestNodeStateProperty(skipped.Reason),

                // Covers failed tests, failed clean-ups and errors outside any test.
                IFailureInformation failure => new FailedTestNodeStateProperty(
                    $"{ExceptionUtility.CombineMessages(failure)}\n{ExceptionUtility.CombineStackTraces(failure)}"),
                _ => null,
            };
            if (state is not null)
            {
                string name = (message as ITestMessage)?.Test.DisplayName ?? message.GetType().Name;
                var result = message as ITestResultMessage;
                (DateTimeOffset end, TimeSpan took) = (DateTimeOffset.UtcNow, TimeSpan.FromSeconds((double)(result?.ExecutionTime ?? 0)));
                Report(result?.TestCase.UniqueID ?? $"{Guid.NewGuid()}", name, state, new TimingProperty(new TimingInfo(end - took, end, took)));
            }
        }

        void Report(string id, string name, params IProperty[] state)
        {
            var node = new TestNode { Uid = id, DisplayName = name, Properties = new PropertyBag(state) };
            context.MessageBus.PublishAsync(this, new TestNodeUpdateMessage(request.Session.SessionUid, node)).GetAwaiter().GetResult();
        }
    }

    private async Task<List<ITestCase>> DiscoverAsync(XunitTestFramework xunit, TestExecutionRequest request)
    {
        List<ITestCase> cases = [];
        var discovery = new Sink<IDiscoveryCompleteMessage>(message =>
        {
            if (message is ITestCaseDiscoveryMessage { TestCase: var found } && TestFilters.Select(options, found.TestMethod)
                && (request.Filter is not TestNodeUidListFilter chosen || chosen.TestNodeUids.Contains(found.UniqueID)))
            {
                cases.Add(found);
            }
        });
        xunit.GetDiscoverer(Reflector.Wrap(GetType().Assembly)).Find(includeSourceInformation: false, discovery, new Defaults());
        await discovery.Finished;
        return cases;
    }

    private sealed class Sink<TLast>(Action<IMessageSinkMessage> take) : LongLivedMarshalByRefObject, IMessageSink
    {
        private readonly TaskCompletionSource _finished = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Finished => _finished.Task;

        public bool OnMessage(IMessageSinkMessage message)
        {
            take(message);
            return message is not TLast || _finished.TrySetResult();
        }
    }

    private sealed class Defaults : ITestFrameworkDiscoveryOptions, ITestFrameworkExecutionOptions
    {
        private readonly Dictionary<string, object?> _values = [];

        public TValue GetValue<TValue>(string name) => _values.TryGetValue(name, out object? value) ? (TValue)value! : default!;

        public void SetValue<TValue>(string name, TValue value) => _values[name] = value;
    }
}

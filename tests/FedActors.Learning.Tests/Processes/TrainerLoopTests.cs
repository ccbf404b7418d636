using System.IO.Pipes;
using System.Text.Json;
using FedActors.Core.Clients;
using FedActors.Core.Payloads;
using FedActors.Learning.Processes;

namespace FedActors.Learning.Tests.Processes;

/// <summary>Tests the .NET trainer loop through the protocol that FedActors uses.</summary>
public sealed class TrainerLoopTests : IDisposable
{
    private readonly AnonymousPipeServerStream _toTrainer = new(PipeDirection.Out), _fromTrainer = new(PipeDirection.In);
    private readonly Thread _trainer;
    private readonly TrainerPipe _pipe;

    public TrainerLoopTests()
    {
        var input = new AnonymousPipeClientStream(PipeDirection.In, _toTrainer.ClientSafePipeHandle);
        var output = new AnonymousPipeClientStream(PipeDirection.Out, _fromTrainer.ClientSafePipeHandle);
        _trainer = new Thread(() => TrainerLoop.Serve(new Halving(), new TrainerPipe(input, output), () => { }, TimeProvider.System));
        _trainer.Start();
        _pipe = new TrainerPipe(_fromTrainer, _toTrainer);
    }

    /// <summary>Closes the trainer's input, which ends its loop.</summary>
    public void Dispose()
    {
        _toTrainer.Dispose();
        _trainer.Join();
        _fromTrainer.Dispose();
    }

    [Fact]
    public void Steps_end_where_the_task_says_or_somebody_stops_it()
    {
        Ask(FrameKind.Train, Task(stepsMax: 2), 8, 4);
        Assert.Equal([2, 1], Trained(out byte[] text));
        Assert.Equal(2, JsonSerializer.Deserialize(text, TrainerJson.Default.Trained)!.Steps);

        Ask(FrameKind.Train, Task(stepsMax: 0), 8, 4);
        _pipe.Write(FrameKind.Stop, JsonSerializer.SerializeToUtf8Bytes(new TrainerMessage.Stop(Keep: true), TrainerJson.Default.Stop));
        Assert.NotEmpty(Trained(out _));

        Ask(FrameKind.Train, Task(stepsMax: 0), 8, 4);
        _pipe.Write(FrameKind.Stop, JsonSerializer.SerializeToUtf8Bytes(new TrainerMessage.Stop(Keep: false), TrainerJson.Default.Stop));
        Assert.Equal(FrameKind.Failed, Answer(out _).Kind);
    }

    [Fact]
    public void Vectors_lie_in_shared_memory_once_the_other_side_has_put_one_there()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Other systems have no /proc.");
        _pipe.Write(FrameKind.Start, JsonSerializer.SerializeToUtf8Bytes(new TrainerMessage.Start { Seed = 1, Centres = 1 }, TrainerJson.Default.Start));
        Assert.Equal([1, 1], Answer(out byte[] text).Numbers);
        using SharedVectors shared = SharedVectors.Of(Environment.ProcessId, JsonSerializer.Deserialize(text, TrainerJson.Default.Ready)!.SharedFile!.Value)!;
        _pipe.Share(shared, begins: true);

        Ask(FrameKind.Train, Task(stepsMax: 1), 8, 4);

        Assert.Equal([4, 2], Trained(out _));
        Assert.Equal([4, 2], shared.Values[..2]);
    }

    [Fact]
    public void A_question_that_fails_is_answered_and_so_is_the_next()
    {
        _pipe.Write(FrameKind.Examples, JsonSerializer.SerializeToUtf8Bytes(new TrainerMessage.Examples(1, 1, 1, 2, 0), TrainerJson.Default.Examples), [0.5f], [1]);
        Assert.Equal(FrameKind.Failed, Answer(out byte[] text).Kind);
        Assert.Equal("no room", JsonSerializer.Deserialize(text, TrainerJson.Default.Failed)!.Reason);

        Ask(FrameKind.Train, Task(stepsMax: 1), 8, 4);
        Assert.Equal([4, 2], Trained(out _));
    }

    private static TrainerMessage.Train Task(int stepsMax) => new()
    {
        Set = 0, Centre = 0, Round = 1, Seed = 1, Epochs = 1, BatchSize = 1, LearningRate = 1, Optimizer = LocalOptimizer.Sgd, StepsMax = stepsMax,
    };

    private void Ask(FrameKind kind, TrainerMessage.Train task, params float[] model) => _pipe.Write(kind, JsonSerializer.SerializeToUtf8Bytes(task, TrainerJson.Default.Train), model);

    private float[] Trained(out byte[] text)
    {
        (FrameKind kind, float[] numbers) = Answer(out text);
        Assert.Equal(FrameKind.Trained, kind);
        return numbers;
    }

    private (FrameKind Kind, float[] Numbers) Answer(out byte[] text)
    {
        TrainerFrame frame;
        do
        {
            frame = _pipe.Read()!.Value;
        }
        while (frame.Kind == FrameKind.Progress);

        var numbers = new float[frame.Floats];
        _pipe.ReadFloats(numbers);
        text = frame.Text;
        return (frame.Kind, numbers);
    }

    /// <summary>A step halves every weight.</summary>
    private sealed class Halving : ITrainerProgram
    {
        public (TrainerMessage.Ready Ready, float[] First) Start(TrainerMessage.Start start) => (new TrainerMessage.Ready { Protocol = 1, Parameters = [new TrainerMessage.Tensor("w", [2])] }, [1, 1]);

        public void Take(TrainerMessage.Examples about, float[] features, float[] answers) => throw new InvalidOperationException("no room");

        public TrainerMessage.Trained Train(TrainerMessage.Train task, float[] model, float[] anchor, float[]? correction, Span<float> result, TrainerTurn turn)
        {
            model.CopyTo(result);
            do
            {
                result[0] /= 2;
                result[1] /= 2;
            }
            while (turn.GoesOn());

            return new TrainerMessage.Trained(1, turn.Steps, 0);
        }

        public (TrainerMessage.Evaluated Result, float[] Answers) Evaluate(TrainerMessage.Evaluate asked, float[] model) => throw new NotSupportedException();
    }
}

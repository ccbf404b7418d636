using TorchSharp.Modules;
using static TorchSharp.torch;
using Layer = TorchSharp.torch.nn.Module<TorchSharp.torch.Tensor, TorchSharp.torch.Tensor>;

namespace FedActors.Hosting.Tests.Library;

/// <summary>A head on a base with batch normalisation. The base is frozen.</summary>
public class BaseAndHead : Layer
{
    public const int Inputs = 12, Width = 16;

    private readonly Sequential body;
    private readonly Linear head;

    public BaseAndHead()
        : this(Inputs, Width, outputs: 2)
    {
    }

    internal BaseAndHead(int inputs, int width, int outputs)
        : base(nameof(BaseAndHead))
    {
        body = nn.Sequential(nn.Linear(inputs, width), nn.BatchNorm1d(width), nn.Tanh(), nn.Linear(width, Width), nn.Tanh());
        head = nn.Linear(Width, outputs);
        RegisterComponents();
        SetBaseTrained(false);
    }

    public Sequential Body => body;

    public void SetBaseTrained(bool isTrained)
    {
        foreach (Parameter parameter in body.parameters())
        {
            parameter.requires_grad = isTrained;
        }
    }

    public override Tensor forward(Tensor input) => head.call(body.forward(input));
}

public sealed class WhollyTrained : BaseAndHead
{
    public WhollyTrained() => SetBaseTrained(true);
}

/// <summary>Has every kind of tensor that a state_dict can hold. The tests repeat it in PyTorch.</summary>
public sealed class Assorted : Layer
{
    private readonly Linear first = nn.Linear(BaseAndHead.Inputs, BaseAndHead.Inputs), second, head;
    private readonly BatchNorm1d norm = nn.BatchNorm1d(BaseAndHead.Inputs);

    public Assorted()
        : base(nameof(Assorted))
    {
        second = nn.Linear(BaseAndHead.Inputs, BaseAndHead.Inputs);
        second.weight = first.weight;
        head = nn.Linear(BaseAndHead.Inputs, 3);
        RegisterComponents();
        register_buffer("order", randperm(BaseAndHead.Inputs));
        register_buffer("mask", tensor([0, 0, float.NegativeInfinity]));
        register_buffer("scale", rand(1, dtype: float64) + 1);
        register_buffer("used", rand(BaseAndHead.Inputs) > 0.2);
        register_buffer("cache", ones(4), persistent: false);
    }

    public override Tensor forward(Tensor input)
    {
        Tensor rows = input.index_select(1, get_buffer("order")!) * get_buffer("used")! * get_buffer("scale")!.to(float32);
        return head.call(second.call(norm.call(first.call(rows)).tanh())) + get_buffer("mask")!;
    }
}

/// <summary>A usual loop, which calls train() itself and gives its optimiser every parameter.</summary>
public class TuningLoop<TModule> : TorchTrainer<TModule>
    where TModule : Layer
{
    public override void Train(TModule module, SiteTask task)
    {
        Prepare(module, task);
        module.train();
        using var sgd = optim.SGD(module.parameters(), task.LearningRate);
        foreach (Dictionary<string, Tensor> batch in task.Batches())
        {
            sgd.zero_grad();
            task.Backward(nn.functional.cross_entropy(module.call(batch["data"]), batch["label"]));
            sgd.step();
        }
    }

    protected virtual void Prepare(TModule module, SiteTask task)
    {
    }
}

public sealed class TuneHead : TuningLoop<BaseAndHead>;

public sealed class FreezeAgain : TuningLoop<BaseAndHead>
{
    protected override void Prepare(BaseAndHead module, SiteTask task) =>
        module.Body.parameters().ToList().ForEach(parameter => parameter.requires_grad = false);
}

public sealed class UnfreezeByHelper : TuningLoop<BaseAndHead>
{
    protected override void Prepare(BaseAndHead module, SiteTask task) => module.SetBaseTrained(task.Round >= 3);
}

public sealed class UnfreezeInLambda : TuningLoop<BaseAndHead>
{
    protected override void Prepare(BaseAndHead module, SiteTask task) =>
        module.Body.parameters().ToList().ForEach(parameter => parameter.requires_grad_(task.Round >= 3 && task.BatchSize > 0));
}

/// <summary>No reading of the code can show what this loop does.</summary>
public sealed class UnfreezeByReflection : TuningLoop<BaseAndHead>
{
    protected override void Prepare(BaseAndHead module, SiteTask task) =>
        module.GetType().GetMethod(nameof(BaseAndHead.SetBaseTrained))!.Invoke(module, [task.Round >= 3]);
}
